import fs from 'node:fs'
import path from 'node:path'

/** What these processes have used so far, with all their threads. Linux only. */
export function usedBy(pids: readonly (number | null | undefined)[]) {
  const sum = { cpuNs: 0, wakes: 0, bytes: 0, atMs: performance.now() }
  for (const pid of pids) {
    const folder = `/proc/${pid}`
    sum.bytes += Number(/^write_bytes: (\d+)/m.exec(fs.readFileSync(path.join(folder, 'io'), 'utf8'))?.[1])
    for (const thread of fs.readdirSync(path.join(folder, 'task'))) {
      const [cpuNs, , wakes] = fs.readFileSync(path.join(folder, 'task', thread, 'schedstat'), 'utf8').split(' ')
      sum.cpuNs += Number(cpuNs)
      sum.wakes += Number(wakes)
    }
  }
  return sum
}
