/** Functions on a real server. The kills of a server with a long backlog are in test/nightly/functions. */
import { existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { CloudEvent, FunctionRun, FunctionsState, FunctionUsage, RunDetail } from '#contract/functions'
import type { Plan } from '#contract/plans'
import { etcdInstalled, EtcdTestCluster } from './support/etcd-cluster'
import { callFunction, functionsWorkplace } from './support/functions'
import { run as runProcess } from './support/quorate'
import { until } from './support/until'

const PATIENCE_MS = 60_000

/** A script of the guide, as it is printed there. */
const example = (name: string): string => {
  const guide = readFileSync(new URL('../../docs/guide/functions.md', import.meta.url), 'utf8')
  return [...guide.matchAll(/^```\w+\n(.*?)^```/gms)].find(([, text]) => text?.includes(` ${name}:`))?.[1] ?? ''
}

test.skipIf(!etcdInstalled())(
  'a function vetoes a switchover of etcd, and another runs once on its failover',
  async () => {
    const { folder, cli, attempt, serve, write, lines } = functionsWorkplace()
    const [etcd] = await Promise.all([EtcdTestCluster.start(), serve()])
    onTestFinished(() => etcd.close())
    await cli('cluster', 'attach', etcd.endpoints.join(), 'orders')
    await cli('cluster', 'mode', 'orders', 'operate')
    await cli(
      'function',
      'add',
      'freeze',
      '--on',
      'operation.before',
      '--',
      write('freeze.sh', example('freeze.sh')),
      write('FROZEN', 'Sale until Monday\n'),
    )
    await cli(
      'function',
      'add',
      'publish',
      '--on',
      'leader.changed',
      '--newest-only',
      '--',
      write('publish.mjs', example('publish.mjs')),
      path.join(folder, 'primary'),
    )
    await cli(
      'function',
      'add',
      'log',
      '--on',
      'leader.changed,operation.after',
      '--cluster',
      'orders',
      '--',
      write('log.sh', `#!/bin/sh\ncat >>${folder}/log\n`),
    )
    const logged = (): CloudEvent[] => lines('log').map((line) => JSON.parse(line) as CloudEvent)
    const [old] = await etcd.byRank()

    const { plan } = await cli<{ plan: Plan }>('plan', 'orders', 'switchover')
    expect(plan.steps.map(({ onFailure }) => onFailure)).toEqual(['stop', undefined, undefined, undefined, 'fail'])
    const vetoed = await attempt('apply', plan.id, '--yes')
    expect(JSON.parse(vetoed.stdout)).toMatchObject({
      run: {
        state: 'rolled-back',
        steps: ['failed', 'pending', 'pending', 'pending', 'done'].map((status) => ({ status })),
        failure: { message: 'The function freeze vetoed the operation: Sale until Monday' },
      },
    })
    expect((await etcd.byRank())[0]).toBe(old)
    expect(logged()).toMatchObject([{ type: 'quorate.operation.after', data: { operation: { state: 'rolled-back' } } }])

    await etcd.kill(old?.name ?? '')
    await until('both functions', PATIENCE_MS, () => lines('primary').length > 0 && logged().length > 1)
    const [next] = await etcd.byRank()
    expect(lines('primary')).toEqual([next?.endpoint])
    const { id } = await until(
      'the incident',
      PATIENCE_MS,
      async () => (await cli<{ incidents: { id: string }[] }>('incidents')).incidents[0],
    )
    const { runs } = await cli<{ runs: FunctionRun[] }>('function', 'runs', 'publish', '--incident', id)
    expect(runs).toMatchObject([{ trigger: 'leader.changed', attempt: 1 }])
    const data = {
      oldLeader: { name: old?.name, address: old?.endpoint },
      newLeader: { name: next?.name, address: next?.endpoint },
    }
    expect(logged().slice(1)).toMatchObject([{ id: runs[0]?.eventId, data }])

    // A function that is added later replays the failover from the history.
    await cli('function', 'add', 'late', '--on', 'leader.changed', '--', 'cat')
    expect((await cli<{ run: RunDetail }>('function', 'test', 'late')).run.input).toMatchObject({ test: true, data })

    const ofCluster = async () =>
      (await cli<FunctionsState>('function', 'list')).functions.filter((each) => each.clusters)
    await cli('cluster', 'detach', 'orders')
    expect(await ofCluster()).toMatchObject([{ name: 'log', clusters: ['orders'] }])
    await cli('cluster', 'detach', 'orders', '--delete-history')
    expect(await ofCluster()).toEqual([])
  },
)

test('a backlog of HTTP calls takes the processes from 0 to the limit and back, and usage is the sum of the runs', async () => {
  const { folder, data, cli, serve, write, lines } = functionsWorkplace()
  write(
    'work.sh',
    `#!/bin/sh\necho $$ >>${folder}/pids\necho "$SECRET"\nuntil [ -e ${folder}/go ]; do sleep 0.05; done\n`,
  )
  write('secret', 'open-sesame\n')
  const config = write(
    'quorate.yaml',
    `functions: [{ name: work, on: [http], command: [./work.sh], concurrency: 3, env: { SECRET: { valueFile: secret } } }]
functionSettings: { prices: { run: 0.5 } }`,
  )
  const server = await serve('--config', config)
  const { token } = await cli<{ token: string }>('token', 'create', 'ci', '--role', 'operator')
  const state = async () => (await cli<FunctionsState>('function', 'list')).functions[0]
  const alive = (): string[] => lines('pids').filter((pid) => existsSync(`/proc/${pid}`))
  expect((await callFunction(server, 'wrong', 'work', 0)).status).toBe(401)
  expect(await state()).toMatchObject({ running: 0, waiting: 0, isDeclared: true })

  for (let i = 0; i < 12; i += 1) expect((await callFunction(server, token, 'work', { command: i })).status).toBe(202)
  await until('the limit', PATIENCE_MS, () => alive().length === 3)
  expect(await state()).toMatchObject({ running: 3, waiting: 9 })
  write('go', '')
  await until('the end', PATIENCE_MS, async () => lines('pids').length === 12 && (await state())?.running === 0)
  expect(alive()).toEqual([])

  const { runs } = await cli<{ runs: FunctionRun[] }>('function', 'runs')
  const { usage } = await cli<{ usage: FunctionUsage[] }>('function', 'usage')
  const sum = <Row>(rows: Row[], of: (row: Row) => number | null): number =>
    rows.reduce((all, row) => all + (of(row) ?? 0), 0)
  expect([sum(usage, (day) => day.runs), sum(usage, (day) => day.cost)]).toEqual([12, 6])
  expect(sum(usage, (day) => day.cpuSeconds * 1_000)).toBeCloseTo(sum(runs, (run) => run.cpuMs))
  expect(sum(usage, (day) => day.durationSeconds * 1_000)).toBeCloseTo(sum(runs, (run) => run.durationMs))
  const { run } = await cli<{ run: RunDetail }>('function', 'runs', '--run', runs[0]?.id ?? '')
  expect(run).toMatchObject({ output: '•••\n', input: { data: { caller: 'ci', input: { command: 11 } } } })
  const headers = { authorization: `Bearer ${readFileSync(path.join(data, 'metrics-token'), 'utf8').trim()}` }
  const metrics = await (await fetch(`${server.url}/metrics`, { headers })).text()
  expect(metrics).toContain(
    '# TYPE quorate_function_runs_total counter\nquorate_function_runs_total{function="work"} 12\n',
  )
  const backup = await runProcess('backup', path.join(folder, 'backup.tar.gz'), '--data', data, '--json')
  expect(backup.stdout).toContain('"functions.db"')
})
