import * as v from 'valibot'
import { t } from '#core/base'
import type { EngineOperations } from '../../engine'
import { parseBody, tryParseBody } from '../hashicorp/api'
import { Control, switchoverVerb } from '../hashicorp/switchover'
import { PRODUCT } from './product'
import { AGENT_GRANT, selfSchema } from './self'

const readSelf = async ({ monitor }: Control) =>
  parseBody(selfSchema, monitor.expectOk(await monitor.get('agent/self'), t`the agent:read privilege`, AGENT_GRANT))

const SWITCHOVER = switchoverVerb({
  namesSuccessor: true,
  expectedPauseMs: 500,
  privilege: t`a management token`,
  path: (successorId) => `operator/raft/transfer-leadership?id=${encodeURIComponent(successorId)}`,
  isPermitted: async (control) =>
    !(await readSelf(control)).hasAcl ||
    tryParseBody(v.object({ Type: v.string() }), await control.operator.get('acl/token/self'))?.Type === 'management',
  leads: async (control) => (await readSelf(control)).stats.raft?.state === 'Leader',
})

export const OPERATIONS: EngineOperations<Control> = {
  openControl: (endpoint, access) => new Control(PRODUCT, endpoint, access),
  verbs: [SWITCHOVER],
}
