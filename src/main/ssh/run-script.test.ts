import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { PassThrough } from 'node:stream'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { fail, ok } from '#core/base'
import type { Connection } from './connection'
import { OUTPUT_CHARACTERS_MAX, runScript } from './run-script'

const NEVER = new AbortController().signal

/** Runs each script in a session of its own, as an SSH server does. */
const hostWith = (shell: string): Pick<Connection, 'run'> => ({
  run: (script) => {
    const child = spawn(shell, ['-c', `echo welcome\n${script}`], {
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    const stream = child.stdout.pipe(new PassThrough()).once('close', () => child.stdout.destroy())
    return Promise.resolve(ok({ stream, stderrTail: () => '' }))
  },
})

function scratchFile(): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'quorate-shell-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return path.join(directory, 'file')
}

describe.each(['/bin/sh', '/bin/bash'].filter((shell) => existsSync(shell)))('a script under %s', (shell) => {
  const run = (script: string, signal = NEVER) => runScript(hostWith(shell), script, signal)

  it('returns its exit code and both outputs, and reads no input', async () => {
    expect(await run(`cat; echo "it's"\nprintf 你好 >&2; exit 3`)).toEqual({ exitCode: 3, output: "it's\n你好" })
    expect((await run('if then "')).exitCode).not.toBe(0)
  })

  it('returns only the end of a long output', async () => {
    const { output } = await run('yes | head -c 1000000; echo last')
    expect([output.length, output.slice(-5)]).toEqual([OUTPUT_CHARACTERS_MAX, 'last\n'])
  })

  it('returns no line without its start, which tells a secret', async () => {
    const { output } = await run(`echo password=marzipan; yes | head -c ${OUTPUT_CHARACTERS_MAX - 8}`)
    expect(output.split('\n', 1)[0]?.trim()).toBe('…')
  })

  it('returns while a daemon holds its output, and the daemon can still write', async () => {
    const file = scratchFile()
    const daemon = `until [ -e ${file} ] || [ ! -d ${path.dirname(file)} ]; do sleep 0.01; done; yes | head -c 1000000 && echo alive >${file}`
    expect((await run(`(${daemon}) &`)).exitCode).toBe(0)
    writeFileSync(file, '')
    await vi.waitFor(() => expect(readFileSync(file, 'utf8')).toBe('alive\n'), 10_000)
  })

  it('is terminated by an abort', async () => {
    const [file, controller] = [scratchFile(), new AbortController()]
    const running = run(`trap 'echo ended >${file}; exit' TERM; sleep 30 & : >${file}; wait`, controller.signal)
    await vi.waitFor(() => readFileSync(file), 10_000)
    controller.abort()
    await expect(running).rejects.toThrow('did not finish in time')
    await vi.waitFor(() => expect(readFileSync(file, 'utf8')).toBe('ended\n'), 10_000)
  })
})

it('a lost connection is no exit code', async () => {
  const stream = new PassThrough().end('half')
  const connection = { run: () => Promise.resolve(ok({ stream, stderrTail: () => '' })) }
  await expect(runScript(connection, 'true', NEVER)).rejects.toThrow('connection was lost')
})

it('retries a refused session until an abort, and nothing that may have started', async () => {
  const [run, deadline] = [vi.fn<Connection['run']>(hostWith('/bin/sh').run), new AbortController()]
  run.mockResolvedValueOnce(fail('refused', 'Full.'))
  expect(await runScript({ run }, 'echo ran', NEVER)).toEqual({ exitCode: 0, output: 'ran\n' })
  run.mockResolvedValueOnce(fail('connection-lost', 'Lost.'))
  await expect(runScript({ run }, ':', NEVER)).rejects.toThrow('Lost.')
  run.mockResolvedValueOnce(fail('refused', 'Full.'))
  const aborted = runScript({ run }, ':', deadline.signal)
  deadline.abort()
  await expect(aborted).rejects.toThrow('Full.')
})
