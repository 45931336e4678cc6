/** The probe's script on real processes. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { splitHostPort } from '#core/base'
import { PRIVILEGES } from '#main/ssh'
import { findProcess, parseProbe, probeScript, processesOf } from './probe'

const NAME = `db${process.pid}`
/** It prints the server's pid and port, and forks for two clients. All its processes end with standard input. */
const PROGRAM = String.raw`#!/usr/bin/perl
use IO::Socket::INET; $| = 1;
if ($ARGV[0] ne 'serve') { if (fork) { wait; exit } exec $0, 'serve' if $ARGV[0] eq 'exec' }
my $socket = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 1);
for (1, 2) { fork or do { <STDIN>; exit } }
print "$$ ", $socket->sockport; <STDIN>;`

async function serve(how: string) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-probe-'))
  writeFileSync(path.join(folder, NAME), PROGRAM, { mode: 0o755 })
  const child = spawn(path.join(folder, NAME), [how])
  onTestFinished(async () => {
    child.stdin.end()
    await once(child, 'close')
    rmSync(folder, { recursive: true })
  })
  const [pid, port] = String(await once(child.stdout, 'data')).split(' ')
  const signature = { programs: [NAME], files: [], port: /--port=(\d+)/ }
  return { pid: Number(pid), sought: { endpoint: `127.0.0.1:${port}`, signature, sshAddress: 'db1' } }
}

const run = (script: string) => parseProbe(execFileSync('/bin/sh', ['-c', `${script}\n:`], { encoding: 'utf8' }))

describe.runIf(process.platform === 'linux')('the process that owns the socket', () => {
  it.each([
    ['has no launcher', 'serve'],
    ['was executed by a launcher of the same name', 'exec'],
    ['is the fork of a launcher', 'fork'],
  ])('is found, and its forks are not, if it %s', async (_what, how) => {
    const { pid, sought } = await serve(how)
    const probe = run(`${PRIVILEGES}\n${probeScript(sought)}`)
    expect(findProcess(probe, sought)).toMatchObject({ kind: 'found', main: { pid } })
    expect(processesOf(probe, sought.signature).map((each) => each.pid)).toEqual([pid])
  })

  it('is not taken for a joiner with the default port, unless it listens on a port for peers', async () => {
    const { sought } = await serve('serve')
    const kindWith = (peerPorts: number[]): string => {
      const signature = { ...sought.signature, whileJoining: { clientPort: 1, peerPorts } }
      const joiner = { ...sought, endpoint: '127.0.0.1:1', signature }
      return findProcess(run(`${PRIVILEGES}\n${probeScript(joiner)}`), joiner).kind
    }
    expect([kindWith([]), kindWith([splitHostPort(sought.endpoint).port])]).toEqual(['absent', 'found'])
  })

  it('is told from its launcher without privileges', async () => {
    const { pid, sought } = await serve('exec')
    const probe = run(`as_user() { false; }\n${probeScript(sought)}`)
    expect(processesOf(probe, sought.signature).map((each) => each.pid)).toEqual([pid])
  })
})
