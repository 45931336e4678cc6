/** What keeps the real operator from failing over, and what only keeps Quorate from seeing the instances. */
import { execFileSync } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { watch, type Watched } from '#test/integration/engines/support/watched'
import { describePart, TIMEOUT_MS } from './support/part'
import { API_SERVER_GROUP, OPERATOR } from './support/operator'
import { startWriter } from './support/writer'

const REJECT = 'reject with tcp reset'

/** Filters packets in the test's own network namespace, until the test ends. */
function filter(hook: 'output' | 'forward', rule: string): void {
  execFileSync('nft', [`table ip closed { chain ${hook} { type filter hook ${hook} priority 0; ${rule}; }; }`])
  onTestFinished(() => void execFileSync('nft', ['delete table ip closed']))
}

const untilTolerating = (watched: Watched, failures: number) =>
  watched.untilSeen(
    `a tolerance of ${failures}`,
    ({ derivation }) => derivation.state === 'quorate' && derivation.margin.canLose === failures,
  )

describePart(import.meta.filename, (part) => {
  test.each([REJECT, 'drop'])('port 8000 is closed to the API server: %s', { timeout: TIMEOUT_MS }, async (action) => {
    const { cluster, targets } = part()
    const writer = await startWriter(cluster)
    const watched = await watch(targets.withoutLogin)
    await untilTolerating(watched, 2)
    filter('output', `tcp dport 8000 meta skgid ${API_SERVER_GROUP} ${action}`)
    const { derivation, moment } = await watched.untilSeen('no instance', (seen) =>
      seen.moment.observations.every(({ reachability }) => reachability !== 'ok'),
    )
    expect(derivation.writes).toBe('unknown')
    expect(derivation.issues).toContainEqual(
      expect.objectContaining({ code: 'not-observed', cause: 'cause.closed-path' }),
    )
    expect(moment.observations[0]?.reason).toContain('cannot reach port 8000')
    await expect(watch(targets.withoutLogin)).rejects.toThrow(/cannot reach port 8000/)
    await untilTolerating(await watch(targets.withLogin), 2)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('port 8000 is closed to the operator', { timeout: TIMEOUT_MS }, async () => {
    const { cluster, targets } = part()
    const watched = await watch(targets.withoutLogin)
    filter('forward', `tcp dport 8000 ${REJECT}`)
    // The operator reconciles a healthy Cluster only when something changes.
    await cluster.patch({ metadata: { annotations: { touched: 'true' } } })
    const { derivation, sentence } = await watched.untilFiring('postgres.cnpg-operator-cut-off')
    expect(derivation).toMatchObject({ writes: 'accepted', margin: { canLose: 0 } })
    expect(sentence).toContain('would not perform a failover')
  })

  test('failoverQuorum withholds a failover until enough standbys are back', { timeout: TIMEOUT_MS }, async () => {
    const { cluster, targets } = part()
    const synchronous = { method: 'any', number: 1, failoverQuorum: true }
    await cluster.patch({ spec: { instances: 4, postgresql: { synchronous } } })
    await cluster.untilHealthy()
    const { primary, standby } = await cluster.roles()
    const consoles = await Promise.all([targets.withoutLogin, targets.withLogin].map(watch))
    const untilSaid = (sentence: RegExp) => Promise.all(consoles.map((watched) => watched.untilSaid(sentence)))
    const fence = (pods: string[]) =>
      cluster.patch({ metadata: { annotations: { 'cnpg.io/fencedInstances': JSON.stringify(pods) } } })
    for (const watched of consoles) await untilTolerating(watched, 1)

    await fence([standby])
    await cluster.kubectl.run('wait', `pod/${standby}`, '--for=condition=Ready=false', '--timeout=3m')
    for (const { derivation } of await untilSaid(/No failover would happen/)) expect(derivation.margin.canLose).toBe(0)

    // The taint keeps the primary's pod from coming back. A cordon would make the operator switch over.
    await cluster.kubectl.run('taint', 'node', 'node-0', 'closed:NoSchedule')
    await cluster.kubectl.run('delete', 'pod', primary, '--grace-period=1')
    await untilSaid(/is blocking the failover/)
    await cluster.retry('the operator’s refusal', async () =>
      expect(await cluster.kubectl.run('logs', ...OPERATOR, '--tail=-1')).toContain('Preventing failover'),
    )
    expect((await cluster.roles()).primary).toBe(primary)

    await fence([])
    await cluster.retry('the failover', async () => expect((await cluster.roles()).primary).not.toBe(primary))
  })
})
