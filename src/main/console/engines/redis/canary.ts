/** The canary's write: one SET of one key. */
import type { Driver } from '../engine'
import { Line } from '../line'
import { TroubleError } from '../trouble'
import { Refusal, refusalOf } from './connection'
import { CANARY } from './description'
import { logIn, troubleOf, wordsOf } from './login'

/** The key disappears this long after the canary is switched off. */
const EXPIRY_SECONDS = 3_600
/** Errors with which a primary refuses writes. READONLY and MOVED mean that the server does not lead. */
const REFUSALS = ['OOM', 'MISCONF', 'NOREPLICAS', 'LOADING', 'BUSY', 'CLUSTERDOWN']

export const openCanary: NonNullable<Driver['openCanary']> = async ({ endpoint }, access) => {
  const line = new Line(endpoint, access)
  const connection = await logIn(line).catch((error: unknown) => {
    line.close()
    throw error instanceof Refusal ? new TroubleError(troubleOf(line, error)) : error
  })
  return {
    async write() {
      line.beginRound()
      const refusal = await refusalOf(
        connection.call('set', CANARY.key, String(Date.now()), 'ex', String(EXPIRY_SECONDS)),
      )
      if (refusal !== null && !REFUSALS.includes(refusal.code)) throw new TroubleError(troubleOf(line, refusal))
      return refusal && wordsOf(access, refusal)
    },
    close: () => {
      line.close()
    },
  }
}
