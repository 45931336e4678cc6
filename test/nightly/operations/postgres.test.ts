/** Kills the console before and after every step of a switchover of PostgreSQL. */
import { describe, expect, test } from 'vitest'
import { present } from '#core/base'
import { outputOf, type Plan } from '../../integration/engines/support/operations'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { operatedPostgres, postgresInstalled } from '../../integration/engines/support/postgres-operated'

const REVERSIBLE = [
  'check-alter-system',
  'check-alter-system',
  'create-slots',
  'set-synchronous-standbys',
  'checkpoint',
  'catch-up',
  'stop-primary',
  'fence-primary',
  'await-shutdown-checkpoint',
]
/** The first `repoint` is that of the other standby, the second that of the old primary. */
const FINAL = [
  'promote',
  'repoint',
  'await-synchronous-standbys',
  'start-standby',
  'repoint',
  'drop-slots',
  'await-standbys',
]
const STEPS = [...REVERSIBLE, ...FINAL]
const IN_FLIGHT = ['stop-primary', 'fence-primary', 'promote', 'start-standby']
const PATIENT = ['--max-pause', '1m']

const kindsOf = ({ steps }: Plan): string[] =>
  steps.map(({ id }) => id.replace(/^(repoint|check-alter-system)-.*/, '$1'))

/** A step that only waits sends nothing, and may be found done at once. */
const pointsOf = (from: number, to: number) =>
  STEPS.flatMap((kind, index) => {
    const isWait = kind === 'catch-up' || kind.startsWith('await-')
    const phases = (['before', 'sent', 'after'] as const).filter(
      (phase) => phase === 'after' || (phase === 'before' ? !isWait : IN_FLIGHT.includes(kind)),
    )
    return index >= from && index < to ? phases.map((phase) => ({ phase, index })) : []
  })
const STOP = STEPS.indexOf('stop-primary')
const PROMOTE = STEPS.indexOf('promote')
const START = STEPS.indexOf('start-standby')

describe.skipIf(!postgresInstalled())('PostgreSQL', () => {
  test.each([
    ['undo', 'the preparation', pointsOf(0, STOP)],
    ['undo', 'the demotion', pointsOf(STOP, PROMOTE)],
    ['continue', 'the preparation', pointsOf(0, STOP)],
    ['continue', 'the demotion', pointsOf(STOP, PROMOTE)],
    ['continue', 'the promotion', pointsOf(PROMOTE, START)],
    ['continue', 'the rejoin', pointsOf(START, STEPS.length)],
  ] as const)('%s finishes a run that was killed during %s', { timeout: 600_000 }, async (decision, _when, points) => {
    const { db, quorate, store, findPrimary } = await operatedPostgres()
    for (const { phase, index } of points) {
      const [where, before] = [`${phase} ${STEPS[index]}`, await findPrimary()]
      const candidate = before === 'p1' ? 'p2' : 'p1'
      const expected = decision === 'undo' ? before : candidate
      // Each keeps the settings of its former role, and the steps would have nothing to do.
      await db.reset(candidate, 'synchronous_standby_names')
      await db.reset(before, 'primary_conninfo')
      const { lost } = await underWriter(store, async () => {
        const plan = await quorate.readyPlan('switchover', '--to', candidate, ...PATIENT)
        expect(kindsOf(plan)).toEqual(STEPS)
        await quorate.applyAndKill(plan, { phase, stepId: present(plan.steps[index], 'it was compared').id })
        await quorate.recover(plan, decision)
      })
      expect({ lost, primary: await findPrimary() }, where).toEqual({ lost: 0, primary: expected })
      await db.untilTrue(expected, `count(*) = 2 from pg_stat_replication where sync_state <> 'async'`)
      const standby = expected === before ? candidate : before
      expect(await db.sql(standby, 'select count(*) from pg_replication_slots'), where).toBe('0')
      if (decision === 'undo') expect(await db.sql(candidate, 'show synchronous_standby_names'), where).toBe('')
    }
  })

  test('the old primary is started while no console runs', async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres({ isSynchronous: false })
    for (const [stepId, decision, candidate, inRecovery] of [
      ['stop-primary', 'continue', 'p2', false],
      ['fence-primary', 'undo', 'p1', true],
      ['fence-primary', 'continue', 'p1', true],
    ] as const) {
      const old = await findPrimary()
      const { lost } = await underWriter(store, async () => {
        const plan = await quorate.readyPlan('switchover', '--to', candidate, ...PATIENT)
        await quorate.applyAndKill(plan, { phase: 'after', stepId })
        db.servers.restart(old)
        await db.untilTrue(old, `pg_is_in_recovery() = ${inRecovery}`)
        await quorate.recover(plan, decision)
      })
      expect({ lost, primary: await findPrimary() }).toEqual({
        lost: 0,
        primary: decision === 'undo' ? old : candidate,
      })
    }
  })

  test('undo makes no second primary if the candidate was promoted meanwhile', async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres({ isSynchronous: false })
    const { lost } = await underWriter(store, async () => {
      const plan = await quorate.readyPlan('switchover', '--to', 'p2', ...PATIENT)
      await quorate.applyAndKill(plan, { phase: 'after', stepId: 'await-shutdown-checkpoint' })
      await db.sql('p2', 'select pg_promote()')
      await quorate.restart()
      expect((await quorate.untilStopped(plan.id)).run).toMatchObject({ state: 'halted', recovery: 'watch' })
      expect(outputOf(await quorate.cli('operations', 'undo', plan.id))).toContain('must not become a primary again')
      await quorate.succeed('operations', 'continue', plan.id)
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: 'p2' })
  })
})
