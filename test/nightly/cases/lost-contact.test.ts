/** The host or the member of a step is out of reach for a moment. */
import { setTimeout as delay } from 'node:timers/promises'
import { describe, test } from 'vitest'
import { canRun, deploy, postgres } from '../../bed'
import { apply, LAYOUT, readyPlan } from '../changes/settings'

const OUTAGE_MS = 10_000
const EXTRA_PAUSE_MS_MAX = 15_000

describe.concurrent('a restart of the primary in place', { timeout: 300_000 }, () => {
  test.skipIf(!canRun(postgres)).for(['reject', 'drop'] as const)(
    'goes on once SSH is back (%s)',
    async (fault, { expect, annotate }) => {
      await using site = await deploy(postgres, LAYOUT)
      const { bed, db, quorate } = site
      const cut = async (): Promise<void> => {
        const heal = await bed[fault]('console', 'n1', { port: 22 })
        void delay(OUTAGE_MS).then(heal)
      }
      let connections = 100
      /** Returns the longest pause that a writer sees. `arrange` gets the id of the step that stops the primary. */
      const restart = async (arrange?: (stepId: string) => unknown): Promise<number> => {
        const plan = await readyPlan(site, `max_connections=${(connections -= 5)}`)
        await arrange?.(plan.steps.find(({ pausesWrites }) => pausesWrites)?.id ?? '')
        const writer = await site.startWriter()
        const { state, failure } = await apply(site, plan)
        expect(state, failure?.message.en).toBe('done')
        await writer.untilWriting()
        await writer.stop()
        const { lost, longestPauseMs } = writer.report(new Set(await db.keysOn('n1')))
        expect(lost).toBe(0)
        return Math.round(longestPauseMs)
      }
      const usualMs = await restart()
      const pausesMs = {
        beforeStop: await restart((stepId) => quorate.atStep({ phase: 'before', stepId }, cut)),
        afterStop: await restart((stepId) => quorate.atStep({ phase: 'sent', stepId }, cut)),
        // The command arrives, and its reply is lost.
        duringStop: await restart((stepId) =>
          quorate.atStep({ phase: 'before', stepId }, async () => {
            await bed.host('n1').slowCommands(1_000, { isDetached: true })
            void delay(600).then(cut)
          }),
        ),
      }
      await annotate(JSON.stringify({ fault, usualMs, ...pausesMs }))
      expect(Math.max(...Object.values(pausesMs)) - usualMs).toBeLessThan(EXTRA_PAUSE_MS_MAX)
    },
  )
})

test.skipIf(!canRun(postgres))(
  'a promotion is sent once its member is back',
  { timeout: 300_000 },
  async ({ expect }) => {
    await using site = await deploy(postgres, { hasRoute: false })
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    const plan = await quorate.readyPlan('switchover', '--to', db.endpoint('n2'), '--max-pause', '20s')
    quorate.atStep({ phase: 'before', stepId: 'promote' }, async () => {
      const heal = await bed.reject('console', 'n2', { port: postgres.port })
      void delay(3_000).then(heal)
    })
    const { run } = await quorate.apply(plan)
    expect(run).toMatchObject({ state: 'done' })
    const { lost, longestPauseMs } = await writer.finish('n2')
    expect(lost).toBe(0)
    expect(longestPauseMs).toBeLessThan(EXTRA_PAUSE_MS_MAX)
  },
)
