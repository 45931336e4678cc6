import { execFileSync, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { cancellation, GONE, registration } from './host-command'

const WAIT = 'touch began; while [ -e began ]; do sleep 0.3; done'

describe.each(['/bin/sh', '/bin/bash'].filter((shell) => existsSync(shell)))('a host command under %s', (shell) => {
  function setUp() {
    const [id, cwd] = [randomUUID(), mkdtempSync(path.join(tmpdir(), 'quorate-command-'))]
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    const file = (name) => path.join(cwd, name)
    return {
      file,
      run: (script) =>
        once(spawn(shell, ['-c', `(${registration(id)}\n${script}); :`], { cwd, stdio: 'ignore' }), 'exit'),
      isGone: () => String(execFileSync(shell, ['-c', `(${cancellation(id, true)}); :`])).includes(GONE),
      until: (name) => vi.waitUntil(() => existsSync(file(name)), 10_000),
    }
  }

  it('does not start after its cancellation', async () => {
    const { run, isGone, file } = setUp()
    expect(isGone()).toBe(true)
    await run('touch acted')
    expect(existsSync(file('acted'))).toBe(false)
  })

  it('is killed with its children, although they ignore SIGTERM, and its daemon lives', async () => {
    const { run, isGone, file, until } = setUp()
    const ended = run(
      `trap '' TERM; ( (${WAIT}; touch daemon) & ); sh -c 'touch child; sleep 30; touch acted'; touch acted`,
    )
    await Promise.all(['began', 'child'].map(until))
    await vi.waitUntil(isGone, 10_000)
    await ended
    rmSync(file('began'))
    await until('daemon')
    expect(existsSync(file('acted'))).toBe(false)
  })

  it('is awaited while a service manager works for it', async () => {
    const { run, isGone, file, until } = setUp()
    writeFileSync(file('systemctl'), `#!/bin/sh\n${WAIT}`, { mode: 0o700 })
    const ended = run('./systemctl stop')
    await until('began')
    expect([isGone(), isGone(), isGone()]).toEqual([false, false, false])
    rmSync(file('began'))
    await ended
    expect(isGone()).toBe(true)
  })
})
