import { execFileSync } from 'node:child_process'
import type { Document } from 'bson'
import { describe, expect, test } from 'vitest'
import type { Target } from '#contract/engines'
import { detectEngine } from '#console/engines/attach/detect-engine'
import { findCandidates, hostScanScript, parseScanOutput } from '#console/engines/attach/host-scan'
import { ENGINES } from '#console/engines/driver-table'
import { MONGODB } from '#console/engines/drivers/mongodb/description'
import { DISCOVERY } from '#console/engines/drivers/mongodb/discovery'
import { testWithFirewall } from '../../integration/engines/support/firewall'
import { hasMongodb, OPERATOR, ReplicaSet } from '../../integration/engines/support/mongodb'
import { blockersOf, CLUSTER, OperatedConsole } from '../../integration/engines/support/operations'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { expectOneIncident, watch } from '../../integration/engines/support/watched'
import { value } from '../../integration/support/console'
import { until } from '../../integration/support/until'

describe.skipIf(!hasMongodb())('MongoDB', { timeout: 3 * PATIENCE_MS }, () => {
  testWithFirewall(
    "values are the members' own; a paused, a killed and a cut-off primary are one incident each; a rollback is reported",
    async (firewall) => {
      const set = await ReplicaSet.start({ firewall })
      const watched = await watch(set.target())
      await watched.untilWell()
      await watched.untilSeen('the values of replSetGetStatus and serverStatus', async ({ moment }) => {
        const matches = set.names.map(async (name) => {
          const [status, server] = await Promise.all([
            set.ask(name, { replSetGetStatus: 1 }),
            set.ask(name, { serverStatus: 1, oplog: 1 }),
          ])
          const seen = moment.observations.find((each) => each.name === name)
          const [{ ts, t }, { earliestOptime, latestOptime }] = [status['optimes'].appliedOpTime, server['oplog']]
          return expect
            .objectContaining({
              version: server['version'],
              groups: [
                expect.objectContaining({
                  role: status['myState'] === 1 ? 'leader' : 'follower',
                  fence: { kind: 'raft-term', value: BigInt(status['term']) },
                  leaderId: server['repl'].primary,
                }),
              ],
              extras: expect.objectContaining({
                appliedOpTime: `${ts.t}:${ts.i}, term ${t}`,
                rbid: server['repl'].rbid,
              }),
              metrics: expect.objectContaining({ 'mongodb.oplog-window': 1_000 * (latestOptime.t - earliestOptime.t) }),
            })
            .asymmetricMatch(seen)
        })
        return (await Promise.all(matches)).every(Boolean)
      })

      for (const [fault, said] of [
        ['pause', 'is unreachable'],
        ['kill', 'is refusing connections'],
      ] as const) {
        const [primary, sinceMs] = [await set.primary(), Date.now()]
        await set.servers[fault](primary)
        const { sentence } = await watched.untilSaid(
          new RegExp(
            `^Writes go on\\. (?!${primary})\\S+ is the leader.* ${primary} ${said}.*; losing one more stops writes\\.$`,
          ),
        )
        expect(sentence).toContain(`${await set.primary(set.names.filter((name) => name !== primary))} is the leader`)
        await watched.untilFiring('node-failed')
        if (fault === 'pause') set.servers.resume(primary)
        else set.servers.restart(primary)
        await watched.untilRecovered()
        await expectOneIncident(watched, sinceMs)
      }

      // The restart has raised a rollback ID too.
      expect(await watched.firedSince(0)).not.toContain('mongodb.rollback')
      if (firewall === undefined) return
      const [primary, sinceMs] = [await set.primary(), Date.now()]
      firewall.cut(primary)
      await set.ask(primary, { insert: 'doomed', documents: [{}], writeConcern: { w: 1, j: true } }, 'shop')
      const successor = await set.primary(set.names.filter((name) => name !== primary))
      const { derivation } = await watched.untilSaid(
        new RegExp(`^Writes go on\\. ${successor} is the leader.* ${primary} .*losing one more stops writes\\.$`),
      )
      expect(derivation.margin).toMatchObject({ answering: 3, agreeing: 2, canLose: 0 })
      await expectOneIncident(watched, sinceMs)
      await set.ask(successor, { insert: 'kept', documents: [{}] }, 'shop')
      firewall.heal()
      await watched.untilFiring('mongodb.rollback')
      const { issues } = (await watched.see()).derivation
      expect(issues.filter(({ code }) => code === 'mongodb.rollback').map(({ nodeId }) => nodeId)).toEqual([primary])
    },
  )

  test('an arbiter and a hidden, delayed member, over TLS; logins; what runs here', async () => {
    const delayed = { hidden: true, priority: 0, votes: 0, secondaryDelaySecs: 2 }
    const members = [{ tags: { zone: 'a' } }, { tags: { zone: 'b' } }, { arbiterOnly: true }, delayed]
    const set = await ReplicaSet.start({ members, hasTls: true })
    const [first = '', second = '', arbiter = ''] = set.names
    const watched = await watch(set.target(arbiter))
    const { moment } = await watched.untilSeen(
      'all four',
      ({ moment, derivation }) => moment.observations.length === 4 && derivation.state === 'quorate',
    )
    const seen = set.names.map((name) => moment.observations.find((each) => each.name === name))
    expect(seen.map((each) => each?.location?.zone)).toEqual(['a', 'b', undefined, undefined])
    expect(seen.slice(2).map((each) => each?.groups[0]?.role)).toEqual(['witness', 'observer'])

    const primary = await set.primary()
    const lastStep = async (changes: Partial<Target>) =>
      value(await watched.client.call('engines.probe', { target: { ...set.target(primary), ...changes } })).steps.at(-1)
    const addUser = async (user: string, settings: Document, database = 'admin') => {
      await set.ask(primary, { createUser: user, pwd: 'secret', ...settings }, database)
      return { user, password: 'secret' }
    }
    const roles = [{ role: 'quorate', db: 'admin' }]
    const old = await addUser('old', { roles, mechanisms: ['SCRAM-SHA-1'] }, 'shop')
    expect(await lastStep({ auth: old, options: { 'auth-source': 'shop' } })).toMatchObject({ ok: true })
    expect(await lastStep({ auth: old })).toMatchObject({
      code: 'auth-failed',
      hint: expect.stringMatching(/authSource/),
    })
    expect(await lastStep({ auth: null })).toMatchObject({ text: expect.stringMatching(/requires a user/) })
    expect(await lastStep({ auth: await addUser('powerless', { roles: [] }) })).toMatchObject({
      code: 'no-rights',
      text: expect.stringMatching(/replSetGetStatus/),
    })
    expect(await lastStep({ tls: null, options: { tls: 'false' } })).toMatchObject({ code: 'tls-failed' })
    expect(await lastStep({ tls: null })).toMatchObject({ ok: true })

    const detected = await detectEngine(first, { tls: null, tunnel: null }, ENGINES)
    expect([detected.engine?.id, detected.isSecure]).toEqual(['mongodb', true])
    const scan = execFileSync('sh', ['-c', hostScanScript([DISCOVERY.traces], 'mark')], { encoding: 'utf8' })
    const places = findCandidates(MONGODB, DISCOVERY.traces, parseScanOutput(scan)).flatMap((each) => each.places)
    expect(places.map(({ host, port }) => `${host}:${port}`)).toEqual(expect.arrayContaining([...set.names]))

    await set.servers.kill(primary === first ? second : first)
    await watched.untilFiring('mongodb.majority-writes')
    await set.servers.kill(arbiter)
    await watched.untilSeen('no quorum', ({ derivation }) => derivation.state === 'no-quorum')
  })

  test('members are polled in the horizon of the given address, also if that is the arbiter', async () => {
    const flags = ['--setParameter=disableSplitHorizonIPCheck=true']
    const set = await ReplicaSet.start({
      members: [{}, {}, { arbiterOnly: true }],
      hasTls: true,
      hasHorizon: true,
      flags,
    })
    const outside = set.names.map((name) => name.replace('127.0.0.1', 'localhost'))
    for (const endpoints of [outside, outside.slice(0, 1), outside.slice(2)]) {
      const watched = await watch({ ...set.target(), endpoints })
      const { moment } = await watched.untilSaid(/^Writes go on.* 3 of 3 voters agree/)
      expect(moment.expected.map(({ id }) => id).sort()).toEqual(set.names.toSorted())
      expect(moment.expected.map(({ endpoint }) => endpoint).sort()).toEqual(outside.toSorted())
    }
  })

  test('switchover and restart lose no acknowledged write', async () => {
    const set = await ReplicaSet.start()
    const quorate = await OperatedConsole.start({ target: set.target() })
    await until('the missing action to block the plan', PATIENCE_MS, async () => {
      const { plan } = await quorate.plan('switchover')
      return plan !== undefined && blockersOf(plan).some((blocker) => blocker.startsWith('permitted'))
    })
    const login = ['--user', OPERATOR.user, '--password-file', quorate.file(OPERATOR.password)]
    await quorate.succeed('cluster', 'operator', CLUSTER, ...login)
    await setHostCommands(quorate, set.servers, sameNames(set.names))
    const report = await underWriter(set.store(), async () => {
      const first = await set.primary()
      // The last member is not the one that MongoDB would choose.
      for (const to of [set.names.findLast((name) => name !== first) ?? '', first]) {
        await quorate.perform('switchover', '--to', to)
        expect(await set.primary()).toBe(to)
      }
      await restartAll(quorate, set.servers, set.names)
    })
    expect(report.lost).toBe(0)
  })
})
