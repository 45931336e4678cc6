import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { ok } from '#core/base'
import { containerOf } from '#main/docker/container.fixture'
import { readLogFiles } from './container-log-files'

const LAST = '2026-03-01 10:00:00.000 UTC [1] PANIC:  the end'

test.runIf(process.platform === 'linux').each([
  ['ustar', ['server', '-D', '/data']],
  ['pax', ['server', '--logpath=/data/log/a.log']],
  ['ustar', ['server', '/data/server.conf']],
])('the end of a stopped container’s log is read (%s, %j)', async (format, command) => {
  const root = mkdtempSync(`${tmpdir()}/quorate-files-`)
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(`${root}/data/log`, { recursive: true })
  writeFileSync(`${root}/data/current_logfiles`, 'stderr log/a.log\n')
  writeFileSync(`${root}/data/server.conf`, '# logfile /b.log\nlogfile "/data/log/a.log"\n')
  writeFileSync(`${root}/data/log/a.log`, `${'x'.repeat(3_000)}\n${LAST}`)
  async function stream({ path }, read) {
    const archive = execFileSync('tar', ['-cH', format, `.${decodeURIComponent(path.split('=')[1])}`], { cwd: root })
    return ok(
      await read(Readable.from(Array.from({ length: 30 }, (_, at) => archive.subarray(300 * at, 300 * at + 300)))),
    )
  }
  const container = containerOf('db', { command, status: 'exited' })
  expect(
    await readLogFiles({ client: { stream } }, container, undefined, { selection: { bytesMax: 700 } }),
  ).toMatchObject([
    { name: '/data/log/a.log', isTruncated: true, lines: [{ text: LAST, atMs: Date.UTC(2026, 2, 1, 10) }] },
  ])
})
