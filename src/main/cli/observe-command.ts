/** `quorate observe TARGET` */
import type { Command } from 'commander'
import { isContainerAddress, parseDuration } from '#core/base'
import { observeContainers } from './containers'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT_CODES_HELP } from './exit-codes'
import { observe, observeNamed } from './observe'
import { sshConnectOptions, sshOptions } from './ssh-options'
import { must, failed } from './outcome'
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

export function observeCommand(environment: NodeJS.ProcessEnv, watcher: () => Watcher): Command {
  const command = defineCommand({
    name: 'observe',
    description: 'poll every member of a cluster once, and show their reports and the derived state',
    options: sshConnectOptions,
    async run(context: Context<Options>, text: string) {
      const { flags } = context
      const { acceptNew = false, allowCommands = false } = sshOptions(flags)
      const timeoutMs = must(parseDuration(flags.timeout, { bare: 'ms', minMs: 50, maxMs: TIMEOUT_MS_MAX }))
      const options = {
        json: flags.json === true,
        group: flags.group ?? null,
        watcher: flags.watch === true ? watcher() : null,
        timeoutMs,
        dataDirectory: flags.data,
        acceptNew,
        allowCommands,
      }
      if (isContainerAddress(text)) return observeContainers(text, flags, options, environment)
      const address = must(await withDetectedEngine(text, flags, flags.data, environment))
      const target = must(await readTarget(address, flags, environment))
      if (target.kind !== 'address') return observeNamed(context, target.name, options)
      return isRemote() ? failed(localOnly('Observing an address')) : observe(target, options)
    },
  })
    .argument('<target>', 'HOST:PORT (the engine is detected), an address, or the name or id of a cluster')
    .option(
      '--watch',
      'keep polling until Ctrl-C, and print a line at each change (with --json: one document per line)',
    )
    .option('--group <name>', 'show only this queue, shard or stream, as if it were a separate cluster')
    .option('--timeout <time>', 'response timeout per member: 5s, or milliseconds', '1500')
  return withTargetOptions(command).addHelpText(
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
