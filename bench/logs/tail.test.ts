/** Three members, each with a log of 1 GB that covers ten days. The logs are deleted with the bed. */
import { appendFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { CLUSTER, DATA, deploy, MEMBERS, postgres } from '#test/bed'
import { built } from '#test/integration/support/built'

const [SPAN_S, LINES_PER_S, LINE_BYTES, RUNS] = [864_000, 8, 145, 3]
const TARGET = { ms: 2_000, bytes: 5e6 }

function secondAt(seconds: number): string {
  const time = new Date(seconds * 1_000).toISOString().slice(0, 19).replace('T', ' ')
  const line = `${time}.000 UTC [4711] app@shop LOG:  duration: 1.2 ms  statement: select * from orders where id = ${seconds} and note = '`
  return `${line.padEnd(LINE_BYTES - 2, 'x')}'\n`.repeat(LINES_PER_S)
}

test('the last five minutes of three large logs', async () => {
  const serviceOptions = { logFiles: [`${DATA}/large.log`] }
  await using site = await deploy({ ...postgres, serviceOptions }, { hasRoute: false, sshUser: 'plain' })
  const { bed, quorate } = site
  const fileOf = (member: string): string => path.join(bed.directory, `${member}.log`)
  const nowS = (): number => Math.floor(Date.now() / 1_000)
  for (let at = nowS() - SPAN_S; at < nowS();) {
    // Old lines share their time, which is faster to write.
    const seconds = nowS() - at > 3_600 ? 300 : 1
    const chunk = Buffer.alloc(seconds * LINES_PER_S * LINE_BYTES, secondAt(at))
    for (const member of MEMBERS) appendFileSync(fileOf(member), chunk)
    at += seconds
  }
  for (const member of MEMBERS) await bed.host(member).run(`ln -s ${fileOf(member)} large.log`)
  /** All that the console's host sends and receives, with its polls. */
  const traffic = async () =>
    Number(await quorate.host.run(`awk 'NR > 2 && $1 != "lo:" { n += $2 + $10 } END { print n }' /proc/net/dev`))
  const measure = async (...flags: string[]) => {
    const runs = []
    for (let run = 0; run < RUNS; run++) {
      const [before, startMs] = [await traffic(), performance.now()]
      const { stdout } = await quorate.host.exec([
        process.execPath,
        built.cliEntry,
        'logs',
        CLUSTER,
        ...flags,
        '--data',
        quorate.dataDirectory,
      ])
      const ms = Math.round(performance.now() - startMs)
      runs.push({ ms, bytes: (await traffic()) - before, entries: stdout.split('from orders').length - 1 })
    }
    console.error(flags.join(' '), JSON.stringify(runs))
    runs.sort((one, other) => one.ms - other.ms)
    return { flags: flags.join(' '), ...runs[RUNS >> 1], worstMs: runs.at(-1)?.ms }
  }
  const rows = [
    await measure('--since', '5m'),
    await measure('--since', '725m', '--until', '12h'),
    await measure('--since', '10d'),
    await measure('--since', '1d', '--grep', 'deadlock'),
  ]
  writeFileSync(process.env['LOGS_REPORT'] ?? '', JSON.stringify(rows, null, 2))
  expect(rows[0]?.entries).toBeGreaterThan(0)
  expect(rows[0]?.ms).toBeLessThan(TARGET.ms)
  expect(rows[0]?.bytes).toBeLessThan(TARGET.bytes)
})
