/** Options of commands that connect to hosts over SSH. */
import path from 'node:path'
import { Option, type Command } from 'commander'
import { jsonOption } from './flags'

export interface SshFlags {
  readonly sshConfig?: string
  readonly acceptNew?: boolean
  readonly allowCommands?: boolean
  readonly nodeFile?: string | undefined
}

export const sshConfigOption = (): Option =>
  new Option(
    '--ssh-config <file>',
    'use this SSH configuration in place of your own, as `ssh -F` does; a cluster remembers it',
  )
export const acceptNewOption = (): Option =>
  new Option('--accept-new', 'trust hosts that were never seen from now on; a changed key is refused all the same')

export const allowCommandsOption = (): Option =>
  new Option(
    '--allow-commands',
    'let your SSH configuration run its commands on this computer (ProxyCommand, Match exec …); else they are only shown',
  )

/** The options that every cluster command takes, besides the data directory. */
export interface CommonOptions extends SshFlags {
  readonly json?: boolean
}

export const withCommonOptions = (command: Command): Command =>
  command
    .addOption(jsonOption())
    .addOption(sshConfigOption())
    .addOption(acceptNewOption())
    .addOption(allowCommandsOption())
    .option(
      '--node-file <file>',
      'send this Node (the program or its archive) to hosts without one, and fetch none; remembered until you give ""',
      (file) => file && path.resolve(file),
    )

export const sshOptions = ({
  sshConfig,
  acceptNew,
  allowCommands,
}: SshFlags): { readonly sshConfig?: string; readonly acceptNew?: true; readonly allowCommands?: true } => ({
  ...(sshConfig !== undefined && { sshConfig: path.resolve(sshConfig) }),
  ...(acceptNew === true && { acceptNew }),
  ...(allowCommands === true && { allowCommands }),
})

/** Parses `db1` or `db1=10.0.0.5`. */
export function parseHostArgument(text: string): { readonly name: string; readonly address?: string } {
  const [name = '', address] = text.split('=', 2)
  return address === undefined ? { name } : { name, address }
}
