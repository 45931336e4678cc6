/**
 * Settles what an address leaves open: an engine or its fork, which share a scheme, and whether a port takes only TLS.
 */
import { plaintextOptionsOf, type Target } from '#contract/engines'
import { TextError, textOf } from '#core/base'
import { hasNoTlsMode } from '../connection/required-tls'
import { loadTls, UNVERIFIED } from '../connection/tls'
import { testTransport } from '../connection/transport'
import { withTunnel } from '../connection/tunnel'
import { engineOf } from '../driver-table'
import type { Engine, MemberClient } from '../engine'
import { CONNECTION_TEST_TIMEOUT_MS } from '../limits'
import type { Tunnels } from '../ports'

/** The options are those of the engine that the address named. Only a choice of plaintext means the same to both. */
export function asFork({ options, ...target }: Target, fork: string): Target {
  const kept = plaintextOptionsOf(options)
  return { ...target, engine: fork, ...(Object.keys(kept).length > 0 && { options: kept }) }
}

/** A scheme states a mode. The driver of an engine that starts in plaintext learns of TLS at the login. */
const leavesTlsOpen = (engine: Engine, target: Target): boolean =>
  'parameter' in engine.tls &&
  !engine.startsPlain &&
  hasNoTlsMode(target) &&
  !target.endpoints.some((each) => engine.isSeedName?.(each, target.options))

/** The first port that responds decides. */
async function withTlsOfPort(
  engine: Engine,
  target: Target,
  tunnels: Tunnels | null,
  timeoutMs: number,
): Promise<Target> {
  const verdicts = target.endpoints.map((endpoint) =>
    withTunnel(tunnels, endpoint, async (tunnel) => {
      const { greeting } = await testTransport(engine, endpoint, { tls: null, tunnel }, timeoutMs)
      if (greeting.kind === 'silent') throw new Error('no greeting')
      return greeting.kind === 'expects-tls' ? { ...target, tls: UNVERIFIED } : target
    }),
  )
  return Promise.any(verdicts).catch(() => target)
}

/** Returns the target of the fork if the first member to respond runs that. Contacts nobody if nothing is open. */
export async function withActualEngine(
  target: Target,
  tunnels: Tunnels | null,
  nowMs: number,
  timeoutMs = CONNECTION_TEST_TIMEOUT_MS,
): Promise<Target> {
  const engine = engineOf(target)
  if (engine !== null && leavesTlsOpen(engine, target)) return withTlsOfPort(engine, target, tunnels, timeoutMs)
  const fork = engine?.fork
  if (engine === null || fork === undefined) return target
  const [tls, driver] = await Promise.all([loadTls(target.tls, nowMs), engine.driver()])
  if (!tls.ok) return target
  const members: MemberClient[] = []
  const verdicts = target.endpoints.map((endpoint) =>
    withTunnel(tunnels, endpoint, async (tunnel) => {
      const member = driver.connect(endpoint, { tls: tls.value, auth: target.auth, options: target.options, tunnel })
      members.push(member)
      const outcome = await member.poll(timeoutMs, []).finally(() => member.close())
      if (outcome.ok) return target
      if (outcome.connectionError.otherEngine === fork) return asFork(target, fork)
      throw new TextError(textOf(outcome.connectionError, 'message'))
    }),
  )
  const actual = await Promise.any(verdicts).catch(() => target)
  for (const member of members) member.close()
  return actual
}
