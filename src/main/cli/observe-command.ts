/** `quorate observe TARGET` */
import { Command } from 'commander'
import { parseDuration } from '#core/base'
import { EXIT_CODES_HELP } from './exit-codes'
import { dataOption, jsonOption } from './flags'
import { observe } from './observe'
import { acceptNewOption, allowCommandsOption, sshConfigOption, sshOptions } from './ssh-options'
import { failed, type Finish } from './outcome'
import { isRemote, localOnly } from './running-console'
import { ADDRESSES_HELP, EXAMPLE_ADDRESS, readTarget, withTargetOptions, type TargetFlags } from './target'
import type { Watcher } from './watch'
import { withDetectedEngine } from './detect-address'

interface Options extends TargetFlags {
  readonly json?: boolean
  readonly watch?: boolean
  readonly group?: string
  readonly timeout: string
  readonly data: string
}

const TIMEOUT_MS_MAX = 60_000

export function observeCommand(
  defaultDirectory: string,
  environment: NodeJS.ProcessEnv,
  watcher: () => Watcher,
  finish: Finish,
): Command {
  const command = new Command('observe')
    .description('poll every member of a cluster once, and show their reports and the derived state')
    .argument('<target>', 'HOST:PORT (the engine is detected), an address, or the name or id of a cluster')
    .addOption(jsonOption())
    .option(
      '--watch',
      'keep polling until Ctrl-C, and print a line at each change (with --json: one document per line)',
    )
    .option('--group <name>', 'show one queue, shard or stream only, as a cluster of its own')
    .option('--timeout <time>', 'response timeout of a member: 5s, or milliseconds', '1500')
  return withTargetOptions(command)
    .addOption(sshConfigOption())
    .addOption(acceptNewOption())
    .addOption(allowCommandsOption())
    .addOption(dataOption(defaultDirectory))
    .action(async (text: string, options: Options) => {
      const { acceptNew = false, allowCommands = false } = sshOptions(options)
      const timeoutMs = parseDuration(options.timeout, { bare: 'ms', minMs: 50, maxMs: TIMEOUT_MS_MAX })
      if (!timeoutMs.ok) return finish(failed(timeoutMs.error))
      const address = await withDetectedEngine(text, options, options.data, environment)
      const target = address.ok ? await readTarget(address.value, options, environment) : address
      if (!target.ok) return finish(failed(target.error))
      if (target.value.kind === 'address' && isRemote()) return finish(failed(localOnly('Observing an address')))
      finish(
        await observe(target.value, {
          json: options.json === true,
          group: options.group ?? null,
          watcher: options.watch === true ? watcher() : null,
          timeoutMs: timeoutMs.value,
          dataDirectory: options.data,
          acceptNew,
          allowCommands,
        }),
      )
    })
    .addHelpText(
      'after',
      `
${ADDRESSES_HELP}

Examples:
  $ quorate observe 10.0.0.1:5432 --user monitor --password-file password.txt
  $ quorate observe ${EXAMPLE_ADDRESS}
  $ quorate observe ${EXAMPLE_ADDRESS} --json | jq .summary.state
  $ QUORATE_PASSWORD=… quorate observe ${EXAMPLE_ADDRESS} --user monitor
  $ quorate observe ${EXAMPLE_ADDRESS} --via db1
  $ quorate observe "Local cluster" --watch
  $ quorate observe events --group orders
${EXIT_CODES_HELP}`,
    )
}
