/** `quorate serve` and Prometheus observe the same real clusters at the same time, so that load affects both alike. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { freePorts } from '#test/integration/support/ports'
import { atEnd, percentile, type Figure } from '../fleet/stage'
import { REAL, startProgram } from './real'
import { profileFlags, startServe, temporaryFolder, usageOf } from './serve-process'

type Engine = keyof typeof REAL

const INTERVAL_MS = 1_000
const WRITE_INTERVAL_MS = 500
const BUDGETS = {
  redis: { cpu: { atMost: 0.15 }, memory: { atMost: 1 } },
  etcd: { cpu: { atMost: 0.5 }, memory: {} },
} as const

/** etcd serves its own metrics. One exporter serves all members of Redis. */
async function startPrometheus(folder: string, engine: Engine, endpoints: readonly string[]) {
  const [own, exporter] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const targets = endpoints.map((instance) =>
    engine === 'etcd'
      ? { targets: [instance] }
      : { targets: [exporter], labels: { instance, __metrics_path__: '/scrape', __param_target: instance } },
  )
  const file = path.join(folder, 'prometheus.yml')
  const job = { job_name: engine, scrape_interval: `${INTERVAL_MS}ms`, static_configs: targets }
  writeFileSync(file, JSON.stringify({ scrape_configs: [job] }))
  const flags = [`--config.file=${file}`, `--storage.tsdb.path=${folder}/tsdb`, `--web.listen-address=${own}`]
  const pids = [startProgram('prometheus', flags)]
  if (engine === 'redis')
    pids.push(startProgram('prometheus-redis-exporter', ['-redis.addr=', `-web.listen-address=${exporter}`]))
  const countUp = async (): Promise<number> => {
    const response = await fetch(`http://${own}/api/v1/query?query=sum(${engine === 'redis' ? 'redis_up' : 'up'})`)
    return Number(((await response.json()) as { data: { result: { value: unknown[] }[] } }).data.result[0]?.value[1])
  }
  return { pids, countUp }
}

async function usedBy(pids: readonly number[], forMs: number): Promise<Record<'corePercent' | 'anonymousMb', number>> {
  const sum = (of: 'cpuMs' | 'anonymousMb'): number => pids.reduce((all, pid) => all + usageOf(pid)[of], 0)
  const [beganMs, cpuMs, samples] = [performance.now(), sum('cpuMs'), [] as number[]]
  while (performance.now() - beganMs < forMs) samples.push(await pause(INTERVAL_MS, sum('anonymousMb')))
  return {
    corePercent: (100 * (sum('cpuMs') - cpuMs)) / (performance.now() - beganMs),
    anonymousMb: percentile(samples, 0.5),
  }
}

/** The first half of the time warms both up, and the second is measured. */
export async function besidePrometheus(
  engine: Engine,
  count: number,
  minutes: number,
  isProfiled: boolean,
): Promise<Figure[]> {
  const [folder, halfMs] = [temporaryFolder(), minutes * 30_000]
  const clusters = await Promise.all(Array.from({ length: count }, () => REAL[engine](folder)))
  const writer = setInterval(() => clusters.forEach(({ write }) => write()), WRITE_INTERVAL_MS)
  atEnd(() => clearInterval(writer))
  const members = clusters.flatMap(({ endpoints }) => endpoints)
  const prometheus = await startPrometheus(folder, engine, members)
  const addresses = clusters.map(({ leader }) => `${engine}://${leader}`)
  const serve = await startServe(folder, addresses, INTERVAL_MS, profileFlags(engine, isProfiled))
  await pause(halfMs)
  const [ours, theirs] = await Promise.all([usedBy([serve.child.pid ?? 0], halfMs), usedBy(prometheus.pids, halfMs)])
  const ratio = (of: keyof typeof ours) => ({
    value: ours[of] / theirs[of],
    from: { [`${of} of Quorate`]: ours[of], [`${of} of Prometheus`]: theirs[of] },
  })
  return [
    { what: 'clusters that are well', value: await serve.countWell(), atLeast: count },
    { what: 'members that Prometheus scrapes', value: await prometheus.countUp(), atLeast: members.length },
    { what: 'CPU time, as a ratio to Prometheus', ...ratio('corePercent'), ...BUDGETS[engine].cpu },
    { what: 'anonymous memory, as a ratio to Prometheus', ...ratio('anonymousMb'), ...BUDGETS[engine].memory },
  ]
}
