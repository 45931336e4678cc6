/** Options that many commands share. */
import { Option } from 'commander'

export interface ClusterFlags {
  readonly data: string
  readonly cluster?: string
}

export const dataOption = (defaultDirectory: string): Option =>
  new Option('--data <dir>', 'data directory of the console').default(defaultDirectory)

export const jsonOption = (): Option => new Option('--json', 'print JSON, as described in docs/reference/json.md')

/** A command with this option also accepts the cluster as its first argument (cluster-argument.ts). */
export const clusterOption = (description = 'name or id of the cluster (required if there are several)'): Option =>
  new Option('--cluster <name>', description)
