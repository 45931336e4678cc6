/** Each run must also find the planted fault, so that no speed comes from skipping it. */
import { execFileSync, spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { deploy, MEMBERS, postgres } from '#test/bed'
import { BedConsole } from '#test/bed/console'
import { built } from '#test/integration/support/built'

const TARGET = { liveMs: 20_000, gigabyteMs: 60_000, peakBytes: 300e6, speedup: 3 }
/** `maxRSS` would include the memory of this process, from which the command is forked. */
const PRINT_USAGE = String.raw`import { readFileSync } from 'node:fs'
process.on('exit', () => {
  const { user, system } = process.cpuUsage()
  const peakBytes = 1024 * /VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]
  console.error(JSON.stringify({ cpuMs: Math.round((user + system) / 1000), peakBytes }))
})`
const LINES_PER_SECOND = 40
const TABLES = ['orders', 'customers', 'invoices', 'items', 'payments', 'sessions', 'stock']

const rows: object[] = []
function report(row: object): void {
  rows.push({ ...row, loadPerCore: os.loadavg()[0] / os.availableParallelism() })
  writeFileSync(process.env['DIAGNOSE_REPORT'] ?? '', JSON.stringify(rows, null, 2))
}

function messagesAt(count: number): string[] {
  const table = TABLES[count % TABLES.length]
  if (count % 997 === 0)
    return [
      `ERROR:  duplicate key value violates unique constraint "${table}_pkey"`,
      `STATEMENT:  insert into ${table} values (${count})`,
    ]
  if (count % 20 === 0) return ['LOG:  connection authorized: user=app database=shop application_name=checkout']
  return [
    `LOG:  duration: ${count % 89}.204 ms  statement: select * from ${table} where id = ${count} and note = '${count.toString(36)}'`,
  ]
}

/** A busy server's log, with a full disk in its middle. */
function writeLog(bytes: number): string {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-bench-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = path.join(folder, 'pg1.log')
  const faults = ['ERROR:  could not extend file "base/5/16384": No space left on device']
  for (let written = 0, count = 0; written < bytes;) {
    const second = new Date(Date.UTC(2026, 0, 1, 0, 0, count / LINES_PER_SECOND))
      .toISOString()
      .slice(0, 19)
      .replace('T', ' ')
    let chunk = ''
    for (let line = 0; line < LINES_PER_SECOND; line++, count++)
      for (const message of written > bytes / 2 && faults.length > 0 ? faults.splice(0) : messagesAt(count))
        chunk += `${second}.${100 + 20 * line} UTC [${4_000 + (count % 50)}] app@shop ${message}\n`
    appendFileSync(file, chunk)
    written += chunk.length
  }
  return file
}

function timed(program: string, argv: readonly string[]) {
  const startMs = performance.now()
  return { ...spawnSync(program, argv, { encoding: 'utf8' }), ms: Math.round(performance.now() - startMs) }
}

function diagnoseLog(file: string) {
  const { stdout, stderr, ms } = timed(process.execPath, [
    `--import=data:text/javascript,${encodeURIComponent(PRINT_USAGE)}`,
    built.cliEntry,
    'diagnose',
    '--logs',
    file,
    '--json',
  ])
  expect.soft(JSON.parse(stdout).incidents).toMatchObject([{ rootCause: { kind: 'disk-full' } }])
  return { ms, ...(JSON.parse(stderr) as { cpuMs: number; peakBytes: number }) }
}

test('three members, of which the primary was killed', async () => {
  await using site = await deploy(postgres, { consoles: 0 })
  await site.bed.host('n1').kill('postgres')
  const flags = ['--user', 'quorate', '--password-file', site.passwordFile, '--hosts', MEMBERS.join()]
  const startMs = performance.now()
  const { code, json } = await new BedConsole(site.bed, 'console', {}).cli(
    'diagnose',
    postgres.address(site.db),
    ...flags,
  )
  const ms = Math.round(performance.now() - startMs)
  report({ run: 'three members', ms })
  expect({ code, ...json }).toMatchObject({ code: 4, incidents: [{ rootCause: { kind: 'killed' } }] })
  expect(ms).toBeLessThan(TARGET.liveMs)
})

test('a log of 1 GB, plain and in an archive', { timeout: 600_000 }, () => {
  const file = writeLog(1e9)
  const archive = `${file}.tar.gz`
  execFileSync('tar', ['-czf', archive, '-C', path.dirname(file), path.basename(file)])
  for (const [run, input] of Object.entries({ '1 GB': file, '1 GB in a tar.gz': archive })) {
    const { ms, cpuMs, peakBytes } = diagnoseLog(input)
    report({ run, ms, cpuMs, peakBytes })
    expect.soft(ms).toBeLessThan(TARGET.gigabyteMs)
    expect.soft(peakBytes).toBeLessThan(TARGET.peakBytes)
  }
})

test('a log of 100 MB, against pgbadger', { timeout: 900_000 }, () => {
  const file = writeLog(1e8)
  const own = diagnoseLog(file)
  const rival = timed('pgbadger', ['-q', '-f', 'stderr', '-p', '%m [%p] %u@%d ', '-o', `${file}.txt`, file])
  report({ run: '100 MB', ...own, pgbadgerMs: rival.ms })
  expect(rival.status).toBe(0)
  expect(rival.ms / own.ms).toBeGreaterThan(TARGET.speedup)
})
