/** `quorate cluster setup`: from a host's name to a fully connected cluster. */
import { InvalidArgumentError, Option, type Command } from 'commander'
import * as v from 'valibot'
import { DEFAULT_LOGIN_PREFIX, entryAddressSchema, LOGIN_PREFIX } from '#contract/setup'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { sshConnectOptions } from '../ssh-options'
import { withTargetOptions } from '../target'
import type { SetupFlags } from './request'

function parsePrefix(text: string): string {
  if (LOGIN_PREFIX.test(text)) return text
  throw new InvalidArgumentError('Use up to 20 lower-case letters, digits and underscores, starting with a letter.')
}

function parseEntry(text: string, earlier: readonly string[] = []): string[] {
  if (v.is(entryAddressSchema, text)) return [...earlier, text.trim()]
  throw new InvalidArgumentError('Specify a host and a port, such as db.internal:5432.')
}

export const setupCommand = (environment: NodeJS.ProcessEnv): Command =>
  withTargetOptions(
    defineCommand({
      name: 'setup',
      description:
        'attach a cluster with its store, logs, host commands and logins, or finish setting up an attached one',
      intent: 'saves',
      options: sshConnectOptions,
      run: async (context: Context<SetupFlags>, target: string, name?: string) =>
        (await import('./run')).runSetup(context, target, name, environment),
    }),
  )
    .argument('<target>', 'an SSH host, an address, compose://PROJECT, k8s://CONTEXT, or an attached cluster')
    .argument('[name]', 'name of a new cluster')
    .option('--operations', 'also allow operations, and set up a separate login for them')
    .option(
      '--grant-root',
      'with operations, also grant what amounts to root; repairs on hosts need it, and on some engines settings or switchovers',
    )
    .option('--canary', 'also turn on the canary, with its own login')
    .option('--activity', 'also grant what shows who writes and who waits, if the engine needs it')
    .option('--userstat', 'also turn on the setting userstat on every member that has it, until it restarts')
    .option(
      '--entry <address>',
      'also watch this HOST:PORT, through which applications write; it gets the monitoring login; repeatable',
      parseEntry,
    )
    .option('--yes', 'approve the hosts, the findings and the plan without asking')
    .option('--skip-hosts', 'do not inspect further hosts; their logs and commands will be unavailable')
    .option('--pick <choice>', 'which cluster to set up, if the target has several')
    .option(
      '--admin-user <name>',
      "create the logins as this administrator; default: the engine's standard administrator",
    )
    .option('--admin-password-file <file>', "file containing the administrator's password, which is not stored")
    .option('--reset-logins', "also reset the passwords of logins that another console's setup created")
    .option('--login-prefix <name>', 'prefix for the names of new logins', parsePrefix, DEFAULT_LOGIN_PREFIX)
    .option(
      '--password-dir <directory>',
      'store a password file for each new login in this directory; if the file already exists, its password is used',
    )
    .addOption(
      new Option('--script', 'print the grants script instead of applying anything').conflicts(['json', 'yaml']),
    )
    .addOption(new Option('--yaml', 'print the result as a configuration file').conflicts('json'))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate cluster setup db1
  $ quorate cluster setup db1 --yes --operations --canary --admin-password-file admin.txt
  $ quorate cluster setup orders --yes --canary --script > grants.sh

Exit codes: 0 done, 1 setup is incomplete, 2 usage error, 3 no response, 5 no login works, 6 another failure.`,
    )
