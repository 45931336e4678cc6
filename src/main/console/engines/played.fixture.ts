/** Clusters that are played from recorded answers: found, remembered and derived as real ones are. */
import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { DEFAULT_THRESHOLDS, derive, say } from '../../../core/observe'
import { sentencesOfRules } from '../../../contract/engines'
import type { Answer, Driver, Expected, Member } from './engine'
import type { KnownMember } from './membership'
import { ObservedCluster } from './observed'
import { driverOf } from './session'
import { refused, TroubleError } from './trouble'

export const NOW_MS = 1_798_225_120_000

/** By endpoint. Any other endpoint refuses connections. */
export type Answers = Readonly<Record<string, (endpoint: string, known: readonly KnownMember[]) => Answer>>

/** Returns the function that looks at the cluster while its members give these answers. */
export function played(expected: Expected, ...endpoints: string[]) {
  let answers: Answers = {}
  const driver = driverOf(expected, ({ endpoint }) => ({
    read: async (known) => {
      const answer = answers[endpoint]
      if (answer === undefined) throw new TroubleError(refused(endpoint))
      return answer(endpoint, known)
    },
  }))
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine: { ...expected, driver: async () => driver },
    target: { endpoints, tls: null, auth: null },
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => NOW_MS,
    timeoutMs: 60_000,
  })
  const words = sentencesOfRules(expected.rules, 'en')
  return async (now: Answers) => {
    answers = now
    await cluster.discover()
    const moment = cluster.moment()
    const derivation = derive(moment, NOW_MS, {
      ...DEFAULT_THRESHOLDS,
      engineRules: Object.fromEntries(expected.rules.map((rule) => [rule.code, rule])),
    })
    return {
      ...derivation,
      moment,
      text: say(derivation.sentence, words),
      codes: derivation.issues.map(({ code }) => code),
      told: derivation.issues.map(({ sentence }) => say(sentence, words)),
    }
  }
}

/** A real driver's connection to a port of loopback. `answer` gets each part that the driver sends. */
export async function memberPlayedBy(
  connect: Driver['connect'],
  whenOver: (end: () => void) => void,
  answer: (part: Buffer, socket: Socket) => void,
): Promise<Member> {
  const server = createServer((socket) =>
    socket.on('error', () => undefined).on('data', (part: Buffer) => answer(part, socket)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const member = connect(`127.0.0.1:${(server.address() as AddressInfo).port}`, { tls: null, auth: null, tunnel: null })
  whenOver(() => {
    member.close()
    server.close()
  })
  return member
}
