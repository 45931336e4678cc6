/**
 * Clusters replayed from recorded responses, with the same discovery, membership tracking and derivation as real ones.
 */
import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { messagesOfRules } from '#contract/engines'
import type { MemberResponse, Driver, EngineSpec, MemberClient } from '../engine'
import { newMembership, type KnownMember, type Membership } from './membership'
import { ObservedCluster } from './observed-cluster'
import { createSessionDriver } from './session'
import { connectionRefusedError, DriverError } from '../connection/errors'

export const NOW_MS = 1_798_225_120_000

/** Any endpoint that is not listed refuses connections. */
export type ResponsesByEndpoint = Readonly<
  Record<string, (endpoint: string, known: readonly KnownMember[]) => MemberResponse>
>

/** Returns a function that observes the cluster while its members give these responses. */
export const replayCluster = (expected: EngineSpec, ...endpoints: string[]) =>
  resumeCluster(expected, newMembership(endpoints))

/** The same for a console that has stored the members. */
export function resumeCluster(expected: EngineSpec, membership: Membership) {
  let answers: ResponsesByEndpoint = {}
  const driver = createSessionDriver(expected, ({ endpoint }) => ({
    read: async (known) => {
      const answer = answers[endpoint]
      if (answer === undefined) throw new DriverError(connectionRefusedError(endpoint))
      return answer(endpoint, known)
    },
  }))
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine: { ...expected, driver: async () => driver },
    target: { endpoints: [...membership.given], tls: null, auth: null },
    membership,
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => NOW_MS,
    timeoutMs: 60_000,
  })
  const words = messagesOfRules(expected.rules, 'en')
  return async (now: ResponsesByEndpoint) => {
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
      text: renderMessage(derivation.sentence, words),
      codes: derivation.issues.map(({ code }) => code),
      told: derivation.issues.map(({ sentence }) => renderMessage(sentence, words)),
    }
  }
}

/** Connects a real driver to a mock server on loopback. `answer` receives each chunk that the driver sends. */
export async function connectToMockMember(
  connect: Driver['connect'],
  whenOver: (end: () => void) => void,
  answer: (part: Buffer, socket: Socket) => void,
): Promise<MemberClient> {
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
