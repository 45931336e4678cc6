/** The sockets, timers and randomness of a real client. */
import { randomFillSync } from 'node:crypto'
import { continuedRandom } from '#core/base'
import type { ClientPorts, StartTimer } from '../../core/client'
import type { Credentials } from '#trust/credentials'
import { Connection } from './connection'
import type { MemberAddress } from './types'

const cancelling = (timer: NodeJS.Timeout) => (): void => {
  clearTimeout(timer)
}

/** Its timers do not keep the process alive. */
export const inBackground: StartTimer = (ms, run) => cancelling(setTimeout(run, ms).unref())

export function realPorts(credentials: Credentials, nowMs = () => performance.now()): ClientPorts {
  const [a = 0, b = 0, c = 0, d = 0] = randomFillSync(new Uint32Array(4))
  return {
    nowMs,
    random: continuedRandom([a, b, c, d]),
    after: (ms, run) => cancelling(setTimeout(run, ms)),
    every: (ms, run) => cancelling(setInterval(run, ms)),
    soon: (run) => void setImmediate(run),
    dial: (member: MemberAddress, protocol, onEnd) =>
      new Connection({
        member,
        credentials,
        protocol,
        nowMs,
        onEnd: (reason) => {
          onEnd(`${member.host}:${member.port}: ${reason}`)
        },
      }),
  }
}
