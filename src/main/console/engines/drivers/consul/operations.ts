import * as v from 'valibot'
import { t } from '#core/base'
import { knownOr } from '#core/observation'
import { restartVerb } from '#console/operations/restart'
import type { EngineOperations } from '../../engine'
import { parseBody } from '../hashicorp/api'
import { Control, switchoverVerb } from '../hashicorp/switchover'
import { PRODUCT } from './product'
import { AGENT_GRANT, selfSchema } from './self'

const WITHOUT_TRANSFER = /^(0\.|1\.(\d|1[0-4])\.)/
const decisionsSchema = v.tuple([v.object({ Allow: v.optional(v.boolean(), false) })])

const SWITCHOVER = switchoverVerb({
  namesSuccessor: true,
  expectedPauseMs: 500,
  privilege: t`a token with operator = "write"`,
  method: 'POST',
  path: (successorId) => `operator/raft/transfer-leader?id=${encodeURIComponent(successorId)}`,
  whyNot: ({ moment }) =>
    moment.observations.some(({ version }) => WITHOUT_TRANSFER.test(knownOr(version, '')))
      ? { message: t`This operation needs Consul 1.15 or later.` }
      : null,
  async isPermitted({ operator }) {
    const response = await operator.send('POST', 'internal/acl/authorize', [{ Resource: 'operator', Access: 'write' }])
    if (response.text.includes('ACL support disabled')) return true
    return response.status !== 403 && parseBody(decisionsSchema, response)[0].Allow
  },
  async leads({ monitor }) {
    const response = monitor.expectOk(await monitor.get('agent/self'), t`the agent:read privilege`, AGENT_GRANT)
    return parseBody(selfSchema, response).stats.raft?.state === 'Leader'
  },
})

export const OPERATIONS: EngineOperations<Control> = {
  openControl: (endpoint, access) => new Control(PRODUCT, endpoint, access),
  // A restart hands nothing over, so that it needs neither a second token nor a recent version.
  verbs: [SWITCHOVER, restartVerb<Control>()],
}
