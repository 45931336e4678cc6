/** Finds the API servers behind a context's address. */
import * as v from 'valibot'
import type { MemberLocation } from '#core/observation'
import { nodeSchema, type ApiClient, type Attempt } from '#main/kubernetes'
import { joinHostPort, ok } from '#core/base'
import { MEMBERS_MAX } from '../../limits'

const TIMEOUT_MS = 3_000
export const ANNOUNCED_SERVERS = 'get endpointslices in namespace default'

const sliceSchema = v.object({
  endpoints: v.nullish(v.array(v.object({ addresses: v.array(v.string()) })), []),
  ports: v.nullish(v.array(v.object({ port: v.number() })), []),
})
const nodesSchema = v.object({ items: v.nullish(v.array(nodeSchema), []) })

/** Returns the endpoints that the running API servers announce. One that has failed is dropped within 15 s. */
export async function announcedServers(client: ApiClient): Promise<Attempt<readonly string[]>> {
  const slice = await client.get(
    {
      path: '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes',
      privilege: ANNOUNCED_SERVERS,
      timeoutMs: TIMEOUT_MS,
    },
    sliceSchema,
  )
  if (!slice.ok) return slice
  const [{ port } = { port: 443 }] = slice.value.ports
  const hosts = slice.value.endpoints.flatMap(({ addresses }) => addresses)
  return ok(hosts.slice(0, MEMBERS_MAX).map((host) => joinHostPort(host, port)))
}

/** Returns where the control plane node with this address is; undefined if there is none, or nodes may not be read. */
export async function locateServer(client: ApiClient, host: string): Promise<MemberLocation | undefined> {
  const path = '/api/v1/nodes?labelSelector=node-role.kubernetes.io%2Fcontrol-plane&limit=100'
  const nodes = await client.get({ path, privilege: 'list nodes', timeoutMs: TIMEOUT_MS }, nodesSchema)
  const node = nodes.ok ? nodes.value.items.find(({ addresses }) => addresses.includes(host)) : undefined
  return node && { host: node.name, ...node.location }
}
