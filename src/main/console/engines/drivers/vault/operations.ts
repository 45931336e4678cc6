import * as v from 'valibot'
import { remedy, t } from '#core/base'
import type { RestartHook } from '#console/operations/restart/hook'
import { OperationError } from '#console/operations/verb'
import type { EngineOperations } from '../../engine'
import { parseBody, tryParseBody } from '../hashicorp/api'
import { Control, switchoverVerb } from '../hashicorp/switchover'
import { PRODUCT } from './product'
import { leaderSchema } from './responses'

const STEP_DOWN = 'sys/step-down'
const capabilitiesSchema = v.object({ capabilities: v.array(v.string()) })

const SWITCHOVER = switchoverVerb({
  namesSuccessor: false,
  expectedPauseMs: 2_000,
  privilege: t`a token with update and sudo on ${STEP_DOWN}, and the default policy`,
  path: () => STEP_DOWN,
  async isPermitted({ operator }) {
    const response = await operator.send('PUT', 'sys/capabilities-self', { paths: [STEP_DOWN] })
    if (response.status === 403) return false
    const { capabilities } = parseBody(capabilitiesSchema, response)
    return capabilities.includes('root') || ['update', 'sudo'].every((each) => capabilities.includes(each))
  },
  leads: async ({ monitor }) =>
    tryParseBody(leaderSchema, await monitor.getWithoutToken('sys/leader'))?.is_self === true,
})

/** A member with a Shamir seal comes back sealed, and Quorate has no unseal keys. */
const restartHook: RestartHook<Control> = (_cluster, memberId) => ({
  conditions: [
    {
      code: 'auto-unseal',
      text: t`The member uses auto-unseal`,
      canWaive: true,
      async check(context) {
        const response = await context.control(memberId).monitor.getWithoutToken('sys/seal-status')
        if (parseBody(v.object({ recovery_seal: v.optional(v.boolean()) }), response).recovery_seal) return null
        throw new OperationError({
          message: t`Auto-unseal is not in use, so the member would stay sealed after a restart.`,
          advice: t`If you plan to unseal the member by hand, skip this check: ${remedy.waive('auto-unseal')}`,
        })
      },
    },
  ],
})

export const OPERATIONS: EngineOperations<Control> = {
  openControl: (endpoint, access) => new Control(PRODUCT, endpoint, access),
  verbs: [SWITCHOVER],
  restartHook,
}
