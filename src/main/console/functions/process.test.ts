import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { describe, expect, test, vi } from 'vitest'
import { MIB } from '#contract/functions'
import { shellQuote } from '#main/ssh/shell'
import { execute, localShell } from './process'

const LIMITS = { timeoutMs: 20_000, memoryBytes: 512 * MIB, outputBytes: MIB }

function run(script, { shell = localShell(), limits = {}, ...more } = {}) {
  const runId = randomUUID()
  return execute(shell, {
    runId,
    words: `sh -c ${shellQuote(script)}`,
    event: '{}',
    secrets: [],
    signal: new AbortController().signal,
    limits: { ...LIMITS, ...limits },
    ...more,
    environment: { QUORATE_RUN_ID: runId, ...more.environment },
  })
}

function isAlive(pid) {
  try {
    return !/\) Z/.test(fs.readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}
const untilGone = (output) => vi.waitUntil(() => !output.match(/^\d+$/gm).some(isAlive), 10_000)

describe.skipIf(process.platform !== 'linux')('a run', () => {
  test('gets its event as data, a clean environment and an empty folder, which is deleted', async () => {
    const event = JSON.stringify({ name: `$(echo a) \`echo b\` '"\\n %s \\c 中` })
    const environment = { TOKEN: "se'cret" }
    const script = 'cat; ls -A; pwd >/dev/stderr; env | cut -d= -f1 | sort | xargs; echo "$TOKEN"'
    const { output, outcome } = await run(script, { event, environment, secrets: ["se'cret"] })
    const [input, folder, names, secret] = output.split('\n')
    expect([outcome, input, secret]).toEqual(['ok', event, '•••'])
    expect(names.replace(/ (_|SHLVL)\b/g, '')).toBe('HOME LANG PATH PWD QUORATE_RUN_ID TMPDIR TOKEN')
    expect(folder).toMatch(/work$/)
    expect(fs.existsSync(folder)).toBe(false)
  })

  test('fails with its last line, or says that the program is missing', async () => {
    expect(await run('echo one; printf two; exit 3')).toMatchObject({ outcome: 'failed', exitCode: 3, reason: 'two' })
    expect(await run('', { words: '/no/such' })).toMatchObject({ reason: '/no/such is missing, or is not executable.' })
  })

  test('leaves no child, whether it has its own session or an empty environment', async () => {
    const { outcome, output } = await run(
      'setsid sleep 300 & echo $!; env -i sleep 300 & echo $!; trap "" TERM; kill 0',
    )
    expect(outcome).toBe('ok')
    await untilGone(output)
  })

  test('is killed at the time limit, although it ignores SIGTERM', async () => {
    const result = await run('trap "" TERM; sleep 300 & echo $!; echo $$; wait', { limits: { timeoutMs: 500 } })
    expect(result).toMatchObject({
      outcome: 'timeout',
      reason: 'The function did not finish within 500ms.',
      exitCode: 137,
    })
    await untilGone(result.output)
  })

  test('is killed at the output limit, and only the end is kept', async () => {
    const { outcome, output } = await run('yes')
    expect([outcome, output.length]).toEqual(['output', 16 * 1024])
  })

  test('is killed at the memory limit, which counts its children, and is metered', async () => {
    const hog = `${process.execPath} -e 'const kept = Buffer.alloc(200e6, 1); setInterval(() => kept, 1000)' & wait`
    const result = await run(hog, { limits: { memoryBytes: 128 * MIB } })
    expect(result).toMatchObject({ outcome: 'memory', reason: 'The function used more than 128M of memory.' })
    expect(result.peakMemoryBytes).toBeGreaterThan(128 * MIB)
    expect((await run('i=0; while [ $i -lt 50000 ]; do i=$((i + 1)); done')).cpuMs).toBeGreaterThan(0)
  })

  test('ends with the console', async () => {
    const shell = localShell()
    shell.output.once('data', () => shell.input.destroy())
    const { output } = await run('echo $$; exec sleep 300', { shell })
    await untilGone(output)
  })
})
