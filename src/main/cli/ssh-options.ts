/** Options of commands that connect to hosts over SSH. */
import path from 'node:path'
import { Option } from 'commander'

export interface SshFlags {
  readonly sshConfig?: string
  readonly acceptNew?: boolean
  readonly allowCommands?: boolean
  readonly nodeFile?: string | undefined
}

export const sshConfigOption = (): Option =>
  new Option(
    '--ssh-config <file>',
    'use this SSH configuration instead of yours, like `ssh -F`; saved with the cluster',
  )
export const acceptNewOption = (): Option =>
  new Option('--accept-new', 'trust the keys of unknown hosts; a changed key is still rejected')

export const allowCommandsOption = (): Option =>
  new Option(
    '--allow-commands',
    'allow the local commands of your SSH configuration (ProxyCommand, Match exec …) or kubeconfig',
  )

/** The options that every cluster command takes, besides the data directory. */
export interface CommonOptions extends SshFlags {
  readonly json?: boolean
}

export const sshConnectOptions = (): Option[] => [sshConfigOption(), acceptNewOption(), allowCommandsOption()]

export const hostOptions = (): Option[] => [
  ...sshConnectOptions(),
  new Option(
    '--node-file <file>',
    'upload this Node binary or archive to hosts that lack Node, instead of downloading it; the path is saved, and "" clears it',
  ).argParser((file) => file && path.resolve(file)),
]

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
