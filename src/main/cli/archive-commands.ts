/** `quorate backup` and `quorate restore`. */
import path from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { createBackup, redactCopy, restoreBackup, type Restored } from '#console/archive'
import { checkSnapshot, snapshotHistory } from '#console/clusters/history/snapshot'
import { readClusterFiles } from '#console/managed/cluster-file'
import { nativeBinding } from '../installed'
import { EXIT } from './exit-codes'
import { dataOption, jsonOption } from './flags'
import { failed, printed, type Finish, type Outcome } from './outcome'

export interface BackupCommandOptions {
  readonly dataDirectory: string
  readonly version: string
}

const LEFT_OUT =
  "A backup does not include the data and logs of managed clusters' members, `quorate data` sessions, the configuration file, or the password and certificate files that the console refers to."
const HELP = `
${LEFT_OUT}

Exit codes:
  0  done
  2  usage error
  6  refused or failed; nothing was changed`

const checkDatabase = (file: string): string | null => checkSnapshot(file, nativeBinding())

function parseFile(text: string): string {
  if (text === '-' || text.trim() === '') throw new InvalidArgumentError('Specify a regular file.')
  return text
}

const command = (name: string, description: string, dataDirectory: string): Command =>
  new Command(name)
    .description(description)
    .argument('<file>', 'the backup, a .tar.gz archive', parseFile)
    .addOption(jsonOption())
    .addOption(dataOption(dataDirectory))
    .addHelpText('after', HELP)

/** `stop` returns the signal of Ctrl-C. */
export const backupCommand = (options: BackupCommandOptions, stop: () => AbortSignal, finish: Finish): Command =>
  command('backup', "back up the console's own data to a file, even while it is running", options.dataDirectory).action(
    async (to: string, { data }: { data: string }) => {
      const signal = stop()
      const backup = await createBackup(data, to, {
        version: options.version,
        nowMs: Date.now(),
        copyHistory: (from, copy) => snapshotHistory(from, copy, nativeBinding()),
        checkDatabase,
        redact: (folder) => redactCopy(folder, nativeBinding(), signal),
        signal,
      })
      if (!backup.ok) return finish(failed(backup.error))
      const { file, bytes, createdAtMs, files } = backup.value
      const text = `${path.resolve(data)} was backed up to ${file} (${String(Math.ceil(bytes / 1024))} KiB). The backup may contain secrets: keep it private.\n${LEFT_OUT}`
      finish(printed(text, EXIT.ok, { backup: { file, bytes, createdAtMs, files } }))
    },
  )

async function restoredOutcome(restored: Restored): Promise<Outcome> {
  const { directory, previous, createdAtMs, files, managedClusterIds } = restored
  const found = await readClusterFiles(path.join(directory, 'sandboxes'))
  const withoutMembers = found.files.filter(
    ({ clusterId, nodes }) => managedClusterIds.includes(clusterId) && nodes.some(({ host }) => host === undefined),
  )
  const lines = [
    `${directory} was restored from the backup of ${new Date(createdAtMs).toISOString()}.`,
    ...(previous === null ? [] : [`The replaced files are in ${previous}.`]),
    ...(files.includes('tokens.json')
      ? ['Tokens that were revoked since the backup are valid again: revoke them again.']
      : []),
    ...withoutMembers.map(
      ({ name, clusterId }) =>
        `The member data of ${name} is missing: copy the members' directories to ${path.join(directory, 'sandboxes', clusterId)}, or remove the cluster.`,
    ),
  ]
  return printed(lines.join('\n'), EXIT.ok, { restored: { directory, previous, createdAtMs, files } })
}

export const restoreCommand = (dataDirectory: string, finish: Finish): Command =>
  command(
    'restore',
    'restore a backup while the console is stopped; the replaced files are retained',
    dataDirectory,
  ).action(async (from: string, { data }: { data: string }) => {
    const restored = await restoreBackup(data, from, Date.now(), checkDatabase, (folder) =>
      redactCopy(folder, nativeBinding()),
    )
    finish(restored.ok ? await restoredOutcome(restored.value) : failed(restored.error))
  })
