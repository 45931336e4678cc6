// Runs entries one after another, and records the result of each.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { familyOf, processes } from '../package/processes.mjs'
import { warn } from '../setup/failure.mjs'
import { runInForeground } from '../setup/launch.mjs'
import { say } from '../setup/say.mjs'
import { VITEST } from './parts.mjs'
import { cleanCommitOf, recordRun } from './results.mjs'

const FAILED_NAMES_MAX = 20

/** A file that could not be loaded has no test to name. */
function failedIn({ name, status, assertionResults }) {
  const names = assertionResults.flatMap((each) => (each.status === 'failed' ? each.fullName : []))
  return names.length === 0 && status === 'failed' ? [path.basename(name)] : names
}

/** Reads Vitest's report, or plain counts with their failures. Empty if the program wrote neither. */
function readReport(file) {
  try {
    const { failures = [], ...report } = JSON.parse(readFileSync(file, 'utf8'))
    const { numTotalTests: total, numPassedTests: passed, numFailedTests: failed, testResults } = report
    const names = testResults?.flatMap(failedIn) ?? failures.map((each) => each.split('\n')[0])
    return {
      tests: total === undefined ? report : { passed, failed, skipped: total - passed - failed },
      ...(names.length > 0 && { failedTests: names.slice(0, FAILED_NAMES_MAX) }),
    }
  } catch {
    return {}
  }
}

/** The load average of the last minute, for each core. Windows has none. */
const loadPerCore = () =>
  process.platform === 'win32' ? null : Number((os.loadavg()[0] / os.availableParallelism()).toFixed(1))

/** A test that is stopped skips its clean-up, and would leave its servers running. */
function killSurvivors(family) {
  for (const { pid } of processes().filter(({ id }) => family.some((each) => each.id === id)))
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It has ended meanwhile.
    }
}

/** Returns no result, but the `signal`, if this process received one meanwhile. */
async function runProgram({ argv, env, reporter = 'default' }, cwd) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-nightly-'))
  const countsFile = path.join(folder, 'counts.json')
  const reporters =
    argv[0] === VITEST ? [`--reporter=${reporter}`, '--reporter=json', `--outputFile.json=${countsFile}`] : []
  const family = []
  let signal
  const code = await runInForeground(process.execPath, [...argv, ...reporters], {
    cwd,
    env: { ...process.env, ...env, TEST_COUNTS_FILE: countsFile },
    isCommand: true,
    onStopping(received, pid) {
      signal = received
      if (process.platform === 'linux') family.push(...familyOf(pid))
    },
  })
  if (family.length > 0) killSurvivors(family)
  const report = readReport(countsFile)
  rmSync(folder, { recursive: true, force: true })
  if (signal !== undefined) return { signal }
  return { result: code !== 0 ? 'failed' : report.tests?.passed === 0 ? 'skipped' : 'passed', ...report }
}

/** Returns the exit code. */
export async function runEntries(entries, root, narrowedBy = []) {
  const failed = []
  for (const entry of entries) {
    const { name } = entry
    say.step(name)
    const failedSetup = await entry.before?.().then(
      () => undefined,
      (error) => (warn(error), { result: 'failed' }),
    )
    const [commitBefore, startedAtMs] = [cleanCommitOf(root), performance.now()]
    const { result, signal, ...report } = failedSetup ?? (await runProgram(entry, root))
    if (signal !== undefined) return 128 + os.constants.signals[signal]
    const seconds = Math.ceil((performance.now() - startedAtMs) / 1000)
    const commit = cleanCommitOf(root) === commitBefore ? commitBefore : null
    recordRun(root, { name, result, seconds, date: new Date(), commit, narrowedBy, load: loadPerCore(), ...report })
    say.done(`${result === 'failed' ? 'FAILED' : result}: ${name}, after ${seconds} s`)
    if (result === 'failed') failed.push(name)
  }
  if (failed.length > 0) say.note(`FAILED: ${failed.join(', ')}`)
  return failed.length === 0 ? 0 : 1
}
