/** Options that many commands share. */
import { Argument, Option } from 'commander'
import { nameKey } from '#core/base'

export interface ClusterFlags {
  readonly data: string
  readonly cluster?: string
}

export const dataOption = (defaultDirectory?: string): Option =>
  new Option('--data <dir>', 'data directory of the console').default(defaultDirectory)

/** A member of a managed cluster. Their ids are in lower case, so the folded name is the id. */
export const nodeArgument = (name = '<node>', description = ''): Argument =>
  new Argument(name, description).argParser(nameKey)

export const jsonOption = (): Option => new Option('--json', 'print JSON, as described in docs/reference/json.md')

/** A command with this option also accepts the cluster as its first argument (cluster-argument.ts). */
export const clusterOption = (description = 'name or id of the cluster (required if there are several)'): Option =>
  new Option('--cluster <name>', description)

export const wideOption = (): Option => new Option('--wide', 'in a terminal, show every column without wrapping')

export const verboseOption = (): Option =>
  new Option('--verbose', "also show the conditions that are met, and Quorate's own commands and scripts")
