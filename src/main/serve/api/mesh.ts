/** The HTTP API of the service mesh. */
import * as v from 'valibot'
import { meshRuleSchema } from '#contract/mesh'
import { described, route } from './route'

const { from, to, action } = meshRuleSchema.entries
const PAIR = { from: v.string(), to: v.string() }
const CHANGE = { pendingRoutes: described(v.array(v.string()), 'The routes whose proxies do not enforce it yet.') }

export const MESH_ROUTES = [
  route({
    id: 'getMesh',
    method: 'GET',
    path: '/mesh',
    summary: 'Who calls whom, the rules and the identities, as `quorate route mesh`',
    through: 'mesh.status',
    response: {
      identities: v.array(v.looseObject({ name: v.string() })),
      rules: v.array(v.looseObject({ ...PAIR, action, audit: v.boolean() })),
      calls: v.array(v.looseObject({ ...PAIR, verdict: v.picklist(['allow', 'deny', 'would-deny']) })),
    },
    handle: ({ call }) => call('mesh.status', {}),
  }),
  route({
    id: 'setMeshRule',
    method: 'POST',
    path: '/mesh/rules',
    summary: 'Allow or deny the calls of an identity to another',
    through: 'mesh.setRule',
    body: { from, to, action, audit: v.exactOptional(described(v.boolean(), 'Only records what it would deny.')) },
    response: CHANGE,
    handle: ({ call, body }) => call('mesh.setRule', { audit: false, ...body }),
  }),
  route({
    id: 'removeMeshRule',
    method: 'DELETE',
    path: '/mesh/rules',
    summary: 'Remove the enforced rule of a pair, or its audit rule',
    through: 'mesh.removeRule',
    query: { from, to, audit: v.exactOptional(v.picklist(['true', 'false'])) },
    response: CHANGE,
    handle: ({ call, query: { audit, ...pair } }) => call('mesh.removeRule', { ...pair, audit: audit === 'true' }),
  }),
]
