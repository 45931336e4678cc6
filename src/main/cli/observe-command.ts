/** `quorate observe TARGET` */
import { readFile } from 'node:fs/promises'
import { Command } from 'commander'
import { addressOf } from '../../contract/engines'
import { fail, ok, type Result } from '../../core/base'
import { KNOWN_ENGINES } from '../console/engines'
import { EXIT_CODES_HELP } from './exit-codes'
import { dataOption, type Finish } from './fault-command'
import { observe } from './observe'
import { acceptNewOption, allowCommandsOption, sshConfigOption, sshOptions, type GivenSshOptions } from './ssh-options'
import { failed } from './outcome'
import { parseInteger } from './quantities'
import { parseTarget } from './target'
import type { Watcher } from './watch'

interface Options extends GivenSshOptions {
  readonly json?: boolean
  readonly watch?: boolean
  readonly timeout: string
  readonly data: string
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly serverName?: string
  readonly user?: string
  readonly passwordFile?: string
  readonly via?: string
}

const TIMEOUT_MS_MAX = 60_000

/** From a file, else from QUORATE_PASSWORD; never from an argument, which other users of the machine can see. */
async function readPassword(file: string | undefined, environment: NodeJS.ProcessEnv): Promise<Result<string | undefined, 'usage'>> {
  if (file === undefined) return ok(environment['QUORATE_PASSWORD'])
  try {
    return ok((await readFile(file, 'utf8')).replace(/\r?\n$/, ''))
  } catch (error) {
    return fail('usage', `The password file cannot be read: ${error instanceof Error ? error.message : String(error)}.`,
      'Give a file that holds the password on one line.')
  }
}

const ADDRESSES = KNOWN_ENGINES.map((engine) => `${addressOf(engine, 'host:port[,host:port…]', false)}, ${addressOf(engine, '…', true)} for TLS`).join(', ')

export function observeCommand(fallback: string, environment: NodeJS.ProcessEnv, watcher: () => Watcher, finish: Finish): Command {
  return new Command('observe').description('ask every member of a cluster once, and tell what each says and what follows')
    .argument('<target>', `${ADDRESSES}, or the name of a cluster that a running console knows`)
    .option('--json', 'print JSON as described in docs/json.md')
    .option('--watch', 'go on, and print a line at each change (with --json: one document a line); ends with Ctrl-C')
    .option('--timeout <ms>', 'how long a member may take to answer', '1500')
    .option('--ca <file>', 'certificate authority of the cluster (PEM)')
    .option('--cert <file>', 'client certificate (PEM)').option('--key <file>', 'its private key (PEM)')
    .option('--server-name <name>', "the name to verify in the members' certificates, where it differs from the host")
    .option('--user <name>', 'a user of the cluster').option('--password-file <file>', 'file with the password; else QUORATE_PASSWORD is taken')
    .option('--via <host>', 'reach all members through this host of your SSH configuration; their addresses hold there')
    .addOption(sshConfigOption()).addOption(acceptNewOption()).addOption(allowCommandsOption())
    .addOption(dataOption(fallback))
    .action(async (text: string, options: Options) => {
      const { ca, cert, key, serverName, user, via } = options
      const { sshConfig, acceptNew = false, allowCommands = false } = sshOptions(options)
      const timeoutMs = parseInteger(options.timeout, 50, TIMEOUT_MS_MAX, 'time in milliseconds')
      if (!timeoutMs.ok) { finish(failed(timeoutMs.error)); return }
      const password = user === undefined ? ok(undefined) : await readPassword(options.passwordFile, environment)
      if (!password.ok) { finish(failed(password.error)); return }
      const given = { ca, cert, key, serverName, user, password: password.value, via, sshConfig }
      const target = parseTarget(text, Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)))
      if (!target.ok) { finish(failed(target.error)); return }
      finish(await observe(target.value, { json: options.json === true, watcher: options.watch === true ? watcher() : null, timeoutMs: timeoutMs.value, dataDirectory: options.data, acceptNew, allowCommands }))
    })
    .addHelpText('after', `
Examples:
  $ quorate observe etcd://127.0.0.1:2379
  $ quorate observe etcd://10.0.0.1:2379,10.0.0.2:2379 --json | jq .summary.state
  $ quorate observe etcds://etcd.example.com:2379 --ca ca.pem --cert client.pem --key client.key
  $ QUORATE_PASSWORD=… quorate observe etcd://10.0.0.1:2379 --user root
  $ quorate observe etcd://10.0.0.5:2379 --via db1
  $ quorate observe "Local cluster" --watch
${EXIT_CODES_HELP}`)
}
