/** `quorate probe`: runs a consistency test. */
import { accessSync, constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { Command, Option } from 'commander'
import type { ClusterInfo } from '#contract/clusters'
import {
  CONSISTENCY_TEST_DEFAULTS,
  CONSISTENCY_TEST_FAULTS,
  CONSISTENCY_TEST_LIMITS,
  CONSISTENCY_TEST_MODELS,
  type ConsistencyTestRun,
  type ConsistencyTestSettings,
} from '#contract/consistency-test'
import { fail, ok, type Result } from '#core/base'
import { LEVELS } from '#managed/core/machine'
import { levelsOf } from '#managed/core/protocols'
import type { ConsoleClient } from '#wire/client'
import { EXIT } from '../../exit-codes'
import { dataOption, jsonOption } from '../../flags'
import { failed, type Outcome, type Finish } from '../../outcome'
import { processTerminal } from '#main/terminal/prompts'
import { parseInteger, parseWholeSeconds } from '../../parse-values'
import { withManagedCluster } from '../managed-clusters'
import { WATCHDOG_FLAG, runWatchdog, startWatchdog } from './watchdog'
import { formatTestProgress, testReportOutcome } from './report'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

interface Flags {
  readonly consistency?: string
  readonly model: string
  readonly seconds: string
  readonly clients: string
  readonly rate: string
  readonly faults: string
  readonly out?: string
  readonly yes?: boolean
  readonly json?: boolean
  readonly guard?: boolean
  readonly data: string
}

function parseSettings(flags: Flags): Result<ConsistencyTestSettings> {
  const consistency = LEVELS.find((each) => each === (flags.consistency ?? CONSISTENCY_TEST_DEFAULTS.consistency))
  if (consistency === undefined)
    return fail('usage', `${flags.consistency ?? ''} is not a consistency level.`, `Give one of ${LEVELS.join(', ')}.`)
  const model = CONSISTENCY_TEST_MODELS.find((each) => each === flags.model)
  if (model === undefined)
    return fail(
      'usage',
      `${flags.model} is not a model of the consistency test.`,
      `Give one of ${CONSISTENCY_TEST_MODELS.join(', ')}.`,
    )
  const named = flags.faults === 'none' || flags.faults === '' ? [] : flags.faults.split(',').map((each) => each.trim())
  const unknown = named.find((each) => !CONSISTENCY_TEST_FAULTS.some((kind) => kind === each))
  if (unknown !== undefined)
    return fail(
      'usage',
      `"${unknown}" is not a kind of fault.`,
      `Give some of ${CONSISTENCY_TEST_FAULTS.join(', ')}; or none.`,
    )
  const seconds = parseWholeSeconds(flags.seconds, CONSISTENCY_TEST_LIMITS.secondsMax)
  if (!seconds.ok) return seconds
  const clients = parseInteger(flags.clients, 1, CONSISTENCY_TEST_LIMITS.clientsMax, 'number of clients')
  if (!clients.ok) return clients
  const rate = parseInteger(flags.rate, 1, CONSISTENCY_TEST_LIMITS.ratePerSecondMax, 'rate')
  if (!rate.ok) return rate
  return ok({
    consistency,
    model,
    seconds: seconds.value,
    clients: clients.value,
    ratePerSecond: rate.value,
    faults: CONSISTENCY_TEST_FAULTS.filter((kind) => named.includes(kind)),
  })
}

function isWritable(file: string): boolean {
  try {
    const isThere = existsSync(file)
    accessSync(isThere ? file : `${path.dirname(file)}${path.sep}`, constants.W_OK)
    return file !== '' && !(isThere && statSync(file).isDirectory())
  } catch {
    return false
  }
}

/**
 * Copies the console's history to `out`, and the smallest failing part next to it. If that fails, the result still
 * refers to the console's files.
 */
function copyResultFiles(run: ConsistencyTestRun, out: string): ConsistencyTestRun {
  const { dir, name, ext } = path.parse(out)
  const smallest = path.join(dir, `${name}.smallest${ext}`)
  try {
    writeFileSync(out, run.files.history === null ? '' : readFileSync(run.files.history))
    if (run.files.smallest !== null) writeFileSync(smallest, readFileSync(run.files.smallest))
    return { ...run, files: { history: out, smallest: run.files.smallest && smallest } }
  } catch (error) {
    return {
      ...run,
      trouble: run.trouble ?? `${out} could not be written: ${error instanceof Error ? error.message : String(error)}`,
    }
  }
}

async function runAndReport(
  client: ConsoleClient,
  cluster: ClusterInfo,
  requested: ConsistencyTestSettings,
  flags: Flags,
): Promise<Outcome> {
  const [terminal, clusterId] = [processTerminal(), cluster.id]
  const state = await client.call('sandbox.state', { clusterId })
  if (!state.ok) return failed(state.error)
  const [strongest = requested.consistency] = levelsOf(
    state.value.protocol,
    state.value.options,
    state.value.nodes.length,
  )
  const settings =
    flags.consistency === undefined && requested.model === 'kv' ? { ...requested, consistency: strongest } : requested
  const unsubscribe = client.open('probe.watch', { clusterId }, (run) =>
    terminal.showStatus(run && formatTestProgress(run)),
  )
  const cancel = (): void => void client.call('probe.cancel', { clusterId })
  // One Ctrl-C may arrive twice: from the terminal and from the launcher.
  for (const signal of SIGNALS) process.on(signal, cancel)
  const stopWatchdog = flags.yes === true ? startWatchdog(flags.data) : null
  const run = await client.call(
    'probe.run',
    { clusterId, settings, isConfirmed: flags.yes === true },
    { timeoutMs: CONSISTENCY_TEST_LIMITS.runTimeoutMs },
  )
  stopWatchdog?.()
  unsubscribe()
  for (const signal of SIGNALS) process.off(signal, cancel)
  terminal.showStatus(null)
  return run.ok
    ? testReportOutcome(cluster, flags.out === undefined ? run.value : copyResultFiles(run.value, flags.out))
    : failed(run.error)
}

async function runProbeCommand(name: string | undefined, flags: Flags): Promise<Outcome> {
  if (flags.guard === true) return runWatchdog(flags.data)
  const settings = parseSettings(flags)
  if (!settings.ok) return failed(settings.error)
  if (flags.out !== undefined && !isWritable(flags.out))
    return failed({
      code: 'usage',
      message: `${flags.out} cannot be written.`,
      hint: 'Give --out a file in an existing directory.',
    })
  return withManagedCluster(
    flags.data,
    name,
    (client, cluster) => runAndReport(client, cluster, settings.value, flags),
    { isReadOnly: flags.yes !== true },
  )
}

export function probeCommand(dataDirectory: string, finish: Finish): Command {
  return new Command('probe')
    .description('run a consistency test: apply load and faults to a managed cluster, and check the history')
    .argument('[cluster]', 'name or id (required if there are several)')
    .option(
      '--consistency <level>',
      `the consistency level to test: ${LEVELS.join(', ')} (default: the strongest that the cluster supports)`,
    )
    .option(
      '--model <name>',
      'kv: single keys; list-append: transactions are strictly serializable; bank: transfers keep the sum',
      CONSISTENCY_TEST_DEFAULTS.model,
    )
    .option('--seconds <time>', 'how long the load runs: 2m, or seconds', String(CONSISTENCY_TEST_DEFAULTS.seconds))
    .option('--clients <n>', 'number of concurrent clients', String(CONSISTENCY_TEST_DEFAULTS.clients))
    .option(
      '--rate <n>',
      `maximum requests per second, and ${CONSISTENCY_TEST_LIMITS.requestsMax} in all`,
      String(CONSISTENCY_TEST_DEFAULTS.ratePerSecond),
    )
    .option(
      '--faults <kinds>',
      `some of ${CONSISTENCY_TEST_FAULTS.join(',')}; or none`,
      CONSISTENCY_TEST_DEFAULTS.faults.join(','),
    )
    .option('--out <file>', 'write the history there, and the smallest failing part beside it')
    .option('--yes', 'confirm faults on SSH hosts')
    .addOption(jsonOption())
    .addOption(new Option(WATCHDOG_FLAG).hideHelp())
    .addOption(dataOption(dataDirectory))
    .action(async (name: string | undefined, flags: Flags) => {
      const outcome = await runProbeCommand(name, flags)
      // Exit code 2 is a verdict here.
      const isUsageError = outcome.exitCode === EXIT.usage && outcome.stdout === undefined
      finish(isUsageError ? { ...outcome, exitCode: EXIT.unreadable } : outcome)
    })
    .addHelpText(
      'after',
      `
The test uses its own keys and removes them. It clears its own faults, also after Ctrl-C, and leaves yours active.

Examples:
  $ quorate probe orders
  $ quorate probe orders --consistency causal --seconds 20 --clients 8 --faults partition,kill --out history.ndjson
  $ quorate probe shop --model list-append

Exit codes:
  0  the guarantee held
  1  the guarantee was violated
  2  undecided: nothing was completed, the test was cancelled, or the checker ran out of budget
  3  no console is running, or no host responds
  6  the test was rejected: no such cluster, an unsupported level, no --yes
  7  usage error`,
    )
}
