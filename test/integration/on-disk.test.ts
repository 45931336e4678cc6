/** The scripts that compare a real process with the files that its next start would load. */
import { execFileSync, spawn } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { readlinkSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { certificateScript, newerCertificate, newerProgram, programScript } from '#console/readiness/on-disk/scripts'
import { PRIVILEGES } from '#main/ssh/shell'
import { newAuthority } from './engines/support/authority'
import { temporaryFolder } from './support/folders'

const run = (script: string, cwd = '/'): string =>
  execFileSync('sh', ['-c', `${PRIVILEGES}\n${script}`], { cwd, encoding: 'utf8' })
const LAYOUT = `mkdir v1 v2; cp /bin/sleep v1/server; { cat /bin/sleep; echo 2; } >v2/server; ln -s v1 current
  ln -s current/server alternative; printf '#!/bin/sh\\n' >wrapper; chmod +x v2/server wrapper`

describe.runIf(process.platform === 'linux')('the program', () => {
  test.for([
    ['nothing changes', '/v1/server', 'touch v1/server; chmod 700 v1/server', null],
    ['a package replaces it', '/v1/server', 'mv v2/server v1/server', 'v1/server'],
    ['the same version is installed again', '/v1/server', 'cp v1/server new; mv new v1/server', null],
    ['it is moved aside', 'server', 'mv v1/server v1/server.old; mv v2/server v1/server', 'v1/server'],
    ['a link in its path is switched', '/alternative', 'ln -sfn v2 current', 'alternative'],
    ['the old version is then deleted', '/current/server', 'ln -sfn v2 current; rm -r v1', 'current/server'],
    ['it has the name of its wrapper', '/wrapper', ':', null],
    ['it is deleted', '/v1/server', 'rm v1/server', 'v1/server, deleted'],
  ] as const)('%s', async ([, word, change, expected]) => {
    const folder = temporaryFolder()
    run(LAYOUT, folder)
    const child = spawn(`${folder}/v1/server`, ['600'], { argv0: word.startsWith('/') ? folder + word : word })
    onTestFinished(() => void child.kill())
    await expect.poll(() => readlinkSync(`/proc/${child.pid}/exe`)).toContain('v1/server')
    run(change, folder)
    const newer = newerProgram(run(programScript(child.pid ?? 0, '')))
    expect(newer && path.relative(folder, newer.path) + (newer.identity === null ? ', deleted' : '')).toBe(expected)
  })
})

test('a certificate is newer only if it is another, and valid; its key stays on the host', () => {
  const authority = newAuthority('ca')
  const [old, renewed] = [authority.issue(), authority.issue({ hasChain: true })]
  const file = path.join(temporaryFolder(), "server's.pem")
  writeFileSync(file, renewed.key + renewed.cert + renewed.key)
  const pem = run(certificateScript(file))
  expect(pem).toBe(new X509Certificate(renewed.cert).toString())
  const [nowMs, validFromMs] = [Date.now(), Date.parse(new X509Certificate(old.cert).validFrom)]
  expect([
    newerCertificate(file, pem, { fingerprint: old.fingerprint, validFromMs }, nowMs)?.identity,
    newerCertificate(file, pem, { fingerprint: renewed.fingerprint, validFromMs }, nowMs),
    newerCertificate(file, pem, { fingerprint: old.fingerprint, validFromMs: nowMs + 60_000 }, nowMs),
    newerCertificate(file, pem, { fingerprint: old.fingerprint, validFromMs }, 2 * nowMs),
  ]).toEqual([renewed.fingerprint, null, null, null])
})
