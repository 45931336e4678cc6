/** Every plan must be applicable, and every run done, so that no speed comes from a refusal. */
import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { deploy, postgres } from '#test/bed'
import { readyRemoval } from '#test/nightly/changes/remove-support'
import { apply, LAYOUT, planOf } from '#test/nightly/changes/settings'

const RUNS = 5
const NAMES = `random_page_cost seq_page_cost cpu_tuple_cost hash_mem_multiplier default_statistics_target
  effective_io_concurrency maintenance_io_concurrency bgwriter_lru_maxpages autovacuum_vacuum_threshold
  autovacuum_analyze_threshold autovacuum_vacuum_cost_limit log_min_duration_statement`.split(/\s+/)

const rows: object[] = []

/** `prepare` is not timed, and returns what is. */
async function measure(what: string, prepare: (run: number) => Promise<() => Promise<unknown>>): Promise<void> {
  const times: number[] = []
  for (let run = 0; run < RUNS; run += 1) {
    const work = await prepare(run)
    const beganMs = performance.now()
    await work()
    times.push(Math.round(performance.now() - beganMs))
  }
  rows.push({ what, medianMs: times.sort((one, other) => one - other)[Math.floor(RUNS / 2)] })
  writeFileSync(process.env['PLANS_REPORT'] ?? '', JSON.stringify(rows, null, 2))
}

test('plans and runs on PostgreSQL', { timeout: 600_000 }, async () => {
  await using site = await deploy(postgres, LAYOUT)
  const writer = await site.startWriter()
  for (const count of [1, NAMES.length]) {
    const texts = (run: number) => NAMES.slice(0, count).map((name) => `${name}=${11 + count + run}`)
    await measure(`plan set, ${count}`, async (run) => () => planOf(site, ...texts(run)))
    await measure(
      `plan set, ${count}, command line`,
      async (run) => () => site.quorate.succeed('plan', 'db', 'set', ...texts(run)),
    )
    await measure(`apply set, ${count}`, async (run) => {
      const plan = await planOf(site, ...texts(run))
      return async () => expect((await apply(site, plan)).state).toBe('done')
    })
  }
  await measure('plan remove', async () => () => readyRemoval(site, 'n3'))
  expect(await writer.finish()).toMatchObject({ lost: 0 })
})
