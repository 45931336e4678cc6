/** The verb `backup`: a snapshot of one member, in a file on the console's machine. */
import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import path from 'node:path'
import type { Refusal } from '#contract/operations'
import { bySurface, t } from '#core/base'
import { formatBytes } from '#core/observe'
import type { Procedure, Verb } from '#console/operations/verb'
import type { EtcdControl } from './control'
import {
  bestOf,
  catchUp,
  CHECK_TIMEOUT_MS,
  LEADERLESS,
  leaderOf,
  learnerRefusal,
  memberOf,
  permitted,
  rankVoters,
  votersOf,
  whyBehind,
  without,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'
import { download, exists, publish, verify, whyUnwritable } from './snapshot-file'

const FILE_TIMEOUT_MS = 60 * 60_000

interface Facts {
  readonly ranking: Ranking
  /** Makes the name of the unfinished file unique. */
  readonly nonce: string
}

const backupSteps = (source: Member, partial: string, file: string): EtcdStep[] => [
  catchUp(source),
  {
    id: 'save',
    memberId: source.id,
    title: t`Save a snapshot of ${source.name}`,
    command: `etcdctl snapshot save ${partial}`,
    timeoutMs: FILE_TIMEOUT_MS,
    send: (context) => download(context.control(source.id).snapshot(), partial, context.signal),
    undo: () => rm(partial, { force: true }),
  },
  {
    id: 'verify',
    memberId: null,
    title: t`Read the snapshot back, and verify its checksum`,
    command: '',
    timeoutMs: FILE_TIMEOUT_MS,
    async send(context) {
      const { bytes, sha256 } = await verify(partial)
      const size = formatBytes(bytes)
      context.report(t`The snapshot’s size is ${size}, and its SHA-256 is ${sha256}.`)
    },
  },
  {
    id: 'publish',
    memberId: null,
    title: t`Rename the snapshot to ${file}`,
    command: '',
    isPointOfNoReturn: true,
    timeoutMs: FILE_TIMEOUT_MS,
    send: () => publish(partial, file),
    isDone: async () => !(await exists(partial)) && exists(file),
  },
]

export const BACKUP: Verb<EtcdControl, Facts> = {
  id: 'backup',
  title: t`Back up`,
  description: t`Saves a verified snapshot in a new file.`,
  risk: 'none',
  inputs: { member: 'optional', file: 'required' },
  inspect: async (context, cluster) => ({
    ranking: await rankVoters(context, cluster),
    nonce: randomBytes(4).toString('hex'),
  }),
  plan(cluster, { member, file = '' }, { ranking, nonce }): Procedure<EtcdControl> | Refusal {
    if (!path.isAbsolute(file) || file.endsWith(path.sep) || file.includes('\0'))
      return {
        code: 'bad-argument',
        message: bySurface(
          t`--file needs the absolute path of a file on the console's machine.`,
          t`Specify the absolute path of a file on the console's machine.`,
        ),
      }
    const leader = leaderOf(cluster)
    if (leader === undefined) return LEADERLESS
    // A follower spares the leader's disk and network.
    const followers = without(votersOf(cluster), leader).filter(({ id }) => ranking.includes(id))
    const source = member === undefined ? (bestOf(followers, ranking) ?? leader) : memberOf(cluster, member)
    if (!source.voter) return learnerRefusal(source)
    const { canLose } = cluster.derivation.margin
    return {
      summary: t`A snapshot of ${source.name} will be saved as ${file}.`,
      tolerates: { during: canLose, after: canLose },
      undo: t`Delete the file.`,
      warnings: [t`The file will contain all keys and password hashes, unencrypted.`],
      conditions: [
        {
          code: 'member-ready',
          text: t`${source.name} has applied all committed entries`,
          timeoutMs: CHECK_TIMEOUT_MS,
          check: (context) => whyBehind(context, source),
        },
        {
          code: 'file-is-new',
          text: t`The file does not exist, and its directory has room for it`,
          check: async (context) => whyUnwritable(file, (await context.control(source.id).status()).dbSize),
        },
        permitted(leader),
      ],
      steps: backupSteps(source, path.join(path.dirname(file), `quorate-${nonce}.partial`), file),
    }
  },
}
