/** `quorate probe` */
import { accessSync, constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { Command, Option } from 'commander'
import type { ClusterInfo } from '../../../contract/clusters'
import {
  PROBE_DEFAULTS,
  PROBE_FAULTS,
  PROBE_LIMITS,
  PROBE_MODELS,
  type ProbeRun,
  type ProbeSettings,
} from '../../../contract/probe'
import { fail, ok, type Result } from '../../../core/base'
import { LEVELS } from '../../../core/machine'
import { levelsOf } from '../../../core/protocols'
import type { ConsoleClient } from '../../../wire/client'
import { EXIT } from '../exit-codes'
import { dataOption, type Finish } from '../fault-command'
import { failed, inForm, type Outcome } from '../outcome'
import { personHere } from '../person'
import { parseInteger } from '../quantities'
import { onCluster } from '../sandbox'
import { GUARD_FLAG, guard, startGuard } from './guard'
import { progressOf, reportOf } from './report'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

interface Given {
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

function settingsOf(given: Given): Result<ProbeSettings> {
  const consistency = LEVELS.find((each) => each === (given.consistency ?? PROBE_DEFAULTS.consistency))
  if (consistency === undefined)
    return fail('usage', `${given.consistency ?? ''} is no consistency level.`, `Give one of ${LEVELS.join(', ')}.`)
  const model = PROBE_MODELS.find((each) => each === given.model)
  if (model === undefined)
    return fail('usage', `${given.model} is no model of a probe.`, `Give one of ${PROBE_MODELS.join(', ')}.`)
  const named = given.faults === 'none' || given.faults === '' ? [] : given.faults.split(',').map((each) => each.trim())
  const unknown = named.find((each) => !PROBE_FAULTS.some((kind) => kind === each))
  if (unknown !== undefined)
    return fail('usage', `"${unknown}" is no kind of fault.`, `Give some of ${PROBE_FAULTS.join(', ')}; or none.`)
  const seconds = parseInteger(given.seconds, 1, PROBE_LIMITS.secondsMax, 'number of seconds')
  if (!seconds.ok) return seconds
  const clients = parseInteger(given.clients, 1, PROBE_LIMITS.clientsMax, 'number of clients')
  if (!clients.ok) return clients
  const rate = parseInteger(given.rate, 1, PROBE_LIMITS.ratePerSecondMax, 'rate')
  if (!rate.ok) return rate
  return ok({
    consistency,
    model,
    seconds: seconds.value,
    clients: clients.value,
    ratePerSecond: rate.value,
    faults: PROBE_FAULTS.filter((kind) => named.includes(kind)),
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

/** Copies the console's files to `out` and beside it. If that fails, the run goes on naming the console's files. */
function copied(run: ProbeRun, out: string): ProbeRun {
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

async function probe(
  client: ConsoleClient,
  cluster: ClusterInfo,
  wanted: ProbeSettings,
  given: Given,
): Promise<Outcome> {
  const [person, clusterId] = [personHere(), cluster.id]
  const state = await client.call('sandbox.state', { clusterId })
  if (!state.ok) return failed(state.error)
  const [strongest = wanted.consistency] = levelsOf(state.value.protocol, state.value.options, state.value.nodes.length)
  const settings =
    given.consistency === undefined && wanted.model === 'kv' ? { ...wanted, consistency: strongest } : wanted
  const endWatch = client.open('probe.watch', { clusterId }, (run) => person.show(run && progressOf(run)))
  const cancel = (): void => void client.call('probe.cancel', { clusterId })
  // One Ctrl-C may come twice: from the terminal, and from the launcher.
  for (const signal of SIGNALS) process.on(signal, cancel)
  const endGuard = given.yes === true ? startGuard(given.data) : null
  const run = await client.call(
    'probe.run',
    { clusterId, settings, isConfirmed: given.yes === true },
    { timeoutMs: PROBE_LIMITS.runTimeoutMs },
  )
  endGuard?.()
  endWatch()
  for (const signal of SIGNALS) process.off(signal, cancel)
  person.show(null)
  return run.ok
    ? reportOf(cluster, given.out === undefined ? run.value : copied(run.value, given.out))
    : failed(run.error)
}

async function carryOut(name: string | undefined, given: Given): Promise<Outcome> {
  if (given.guard === true) return guard(given.data)
  const settings = settingsOf(given)
  if (!settings.ok) return failed(settings.error)
  if (given.out !== undefined && !isWritable(given.out))
    return failed({
      code: 'usage',
      message: `${given.out} cannot be written.`,
      hint: 'Give --out a file in a folder that exists.',
    })
  return onCluster(given.data, name, (client, cluster) => probe(client, cluster, settings.value, given), {
    onlyLooks: given.yes !== true,
  })
}

export function probeCommand(dataDirectory: string, finish: Finish): Command {
  return new Command('probe')
    .description('put load and faults on a running cluster, and judge what its clients were told')
    .argument('[cluster]', 'name or id (needed where there are several)')
    .option(
      '--consistency <level>',
      `the promise to try: ${LEVELS.join(', ')} (default: the strongest that the cluster gives)`,
    )
    .option(
      '--model <name>',
      'kv: single keys; list-append: transactions are strictly serializable; bank: transfers keep the sum',
      PROBE_DEFAULTS.model,
    )
    .option('--seconds <n>', 'how long the load runs', String(PROBE_DEFAULTS.seconds))
    .option('--clients <n>', 'how many clients ask at once', String(PROBE_DEFAULTS.clients))
    .option(
      '--rate <n>',
      `at most so many requests a second, and ${PROBE_LIMITS.requestsMax} in all`,
      String(PROBE_DEFAULTS.ratePerSecond),
    )
    .option('--faults <kinds>', `some of ${PROBE_FAULTS.join(',')}; or none`, PROBE_DEFAULTS.faults.join(','))
    .option('--out <file>', 'write the history there, and the smallest failing part beside it')
    .option('--yes', 'agree to faults on other hosts')
    .option('--json', 'print JSON (see docs/json.md)')
    .addOption(new Option(GUARD_FLAG).hideHelp())
    .addOption(dataOption(dataDirectory))
    .action(async (name: string | undefined, given: Given) => {
      const outcome = await carryOut(name, given)
      // 2 is a verdict here.
      const isMisuse = outcome.exitCode === EXIT.usage && outcome.stdout === undefined
      finish(inForm(isMisuse ? { ...outcome, exitCode: EXIT.unreadable } : outcome, given.json))
    })
    .addHelpText(
      'after',
      `
The probe uses keys of its own and removes them. It undoes its own faults, after Ctrl-C too, and leaves yours in force.

Examples:
  $ quorate probe orders
  $ quorate probe orders --consistency causal --seconds 20 --clients 8 --faults partition,kill --out history.ndjson
  $ quorate probe shop --model list-append

Exit codes:
  0  the promise was kept
  1  the promise was broken
  2  undecided: nothing was completed, the probe was cancelled, or the checker gave up
  3  no console runs, or no host answers
  6  the probe was refused: no such cluster, a level that it cannot give, no --yes
  7  wrong usage`,
    )
}
