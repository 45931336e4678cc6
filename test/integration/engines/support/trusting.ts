/** A console that watches one server without a stated TLS mode, and the story that every engine must pass. */
import { expect } from 'vitest'
import type { Target } from '#contract/engines'
import { isDecision } from '#contract/plans'
import { startConsole, value } from '../../support/console'
import { TEST_SECRET_STORE } from '../../support/engines-domain'
import { temporaryFolder } from '../../support/folders'
import { until } from '../../support/until'
import { newAuthority, type Identity } from './authority'
import { OF_THE_MACHINE } from './watched'

const WITHIN_MS = 45_000

export interface TlsServer {
  readonly target: Target
  /** Switches to this certificate, or to no TLS, and ends the sessions of the monitoring user. */
  show(identity: Identity | null): Promise<void>
  /** The server's own view: for each session of the monitoring user, whether it has TLS. */
  sessions(): Promise<readonly boolean[]>
}

export async function watchTls(server: TlsServer) {
  const dataDirectory = temporaryFolder()
  const start = () => startConsole(dataDirectory, { secrets: TEST_SECRET_STORE })
  let running = await start()
  const { id: clusterId } = value(await running.client.call('engines.attach', { name: 'db', target: server.target }))
  const member = async () => value(await running.client.call('clusters.view', { clusterId })).moment.observations[0]
  const alerts = async () =>
    value(await running.client.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 1_000 })).filter(
      ({ code, firedAtMs }) => firedAtMs !== null && !OF_THE_MACHINE.includes(code),
    )
  const firing = async () => (await alerts()).filter(({ phase }) => phase === 'firing')

  /** Waits for a poll that begins after this call. */
  function untilPolled(what: string, holds: (seen: NonNullable<Awaited<ReturnType<typeof member>>>) => unknown) {
    const sinceMs = Date.now()
    let last: unknown
    return until(what, WITHIN_MS, async () => {
      const seen = await member()
      last = [seen?.reachability, seen?.reason, seen?.tlsChange]
      return seen !== undefined && seen.atMs > sinceMs && (await holds(seen)) ? seen : false
    }).catch((error: unknown) => {
      throw new Error(`Never seen: ${what}. ${JSON.stringify(last)}`, { cause: error })
    })
  }

  const untilTrusted = (hasTls = true) =>
    untilPolled(`a trusted session ${hasTls ? 'with' : 'without'} TLS`, async ({ reachability, tlsChange }) => {
      const sessions = await server.sessions()
      return reachability === 'ok' && !tlsChange && sessions.length > 0 && sessions.every((each) => each === hasTls)
    })

  return {
    clusterId,
    dataDirectory,
    get client() {
      return running.client
    },
    alerts,
    untilPolled,
    untilTrusted,
    async restart(meanwhile: () => Promise<void>): Promise<void> {
      await running.service.stop()
      await meanwhile()
      running = await start()
    },
    /** Waits for the alert, and expects no other. */
    async untilWarned(): Promise<void> {
      await until('the alert', WITHIN_MS, async () => (await firing()).some(({ code }) => code === 'tls-changed'))
      await untilPolled('no other alert', async () => (await firing()).length === 1)
      expect(await firing()).toMatchObject([{ code: 'tls-changed', severity: 'warning' }])
    },
    async trust({ fingerprint }: Identity): Promise<void> {
      const [endpoint = ''] = server.target.endpoints
      value(await running.client.call('engines.trust', { clusterId, endpoint, fingerprint }))
      await untilTrusted()
    },
  }
}

/** `hasChallenge`: after `show`, the server takes a login that does not reveal the password. */
export async function expectTrustOnFirstUse(server: TlsServer, { hasChallenge }: { hasChallenge: boolean }) {
  const authority = newAuthority('Company CA')
  await server.show(authority.issue({ hasChain: true }))
  const watched = await watchTls(server)
  await watched.untilTrusted()

  await watched.restart(() => server.show(authority.issue()))
  await watched.untilTrusted()
  expect((await watched.alerts()).map(({ code }) => code)).not.toContain('tls-changed')

  const stranger = newAuthority('Company CA').issue({ hasChain: true })
  await watched.restart(() => server.show(stranger))
  await watched.untilWarned()
  expect(await watched.untilPolled('the change', ({ tlsChange }) => tlsChange)).toMatchObject({
    reachability: hasChallenge ? 'ok' : 'auth-failed',
    tlsChange: { after: { issuer: 'CN=Company CA', fingerprint: stranger.fingerprint } },
  })
  if (!hasChallenge) expect(await server.sessions()).toEqual([])
  const verbs = value(await watched.client.call('operations.verbs', { clusterId: watched.clusterId }))
  expect(verbs.map(({ id }) => id)).toContain('switchover')
  expect(verbs.filter(({ id, whyNot }) => whyNot === null && !isDecision(id))).toEqual([])
  await watched.trust(stranger)

  await watched.restart(() => server.show(null))
  await watched.untilPolled('the withdrawal', ({ tlsChange }) => tlsChange?.after === null)
  await watched.untilWarned()
  expect(await server.sessions()).toEqual([])
  expect(new Set((await watched.alerts()).map(({ code }) => code))).toEqual(new Set(['tls-changed']))
  return watched
}
