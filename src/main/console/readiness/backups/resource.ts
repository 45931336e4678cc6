/** Where a cluster's backups are, and how old the newest may be. A cluster has at most one source. */
import * as v from 'valibot'
import { BACKUP_TOOLS } from '#contract/backups'
import { clusterId } from '#contract/fields'
import { saying } from '#contract/issues'
import { marked } from '#contract/marks'
import { t, THIS_MACHINE } from '#core/base'
import { checkKeys, clusterReference, duration, filePath, optional, required, type Source } from '#main/config/fields'
import { defineResource, listSection } from '../../platform/resources'

const HOUR_MS = 3_600_000
/** A daily job, with time to finish. */
export const MAX_AGE_MS = 26 * HOUR_MS
const SOURCES_MAX = 1_000
const DESCRIPTION = 'Where the backups of clusters are, and how old they may be.'

/** It is safe as a word of a shell command. */
const word = marked(
  v.pipe(v.string(), v.regex(/^\w[\w.-]{0,99}$/, saying(t`Use only letters, digits, dots and dashes.`))),
  'audited',
)
const line = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(1_024))
/** Any admin may set a source, and must not gain a shell on the console's machine by that. */
const sshHost = v.pipe(
  line,
  v.check((host) => host !== THIS_MACHINE, saying(t`Specify an SSH host.`)),
)
const tool = marked(v.picklist(BACKUP_TOOLS), 'audited')
const fields = {
  host: optional(marked(sshHost, 'audited', 'address'), 'The SSH host on which the tool runs.'),
  stanza: optional(word, "pgBackRest's stanza, or Barman's server."),
  runAs: optional(word, 'The system user that runs the tool. Default: the usual one.'),
  config: optional(marked(line, 'local'), "The tool's configuration file on that host, if it is not the usual one."),
}

const schema = (source: Source) =>
  v.pipe(
    v.strictObject({
      cluster: required(clusterReference(source), 'The cluster that is backed up.'),
      tool: required(tool, 'What takes the backups. A job reports in.'),
      maxAge: optional(duration({ minMs: 1_000 }), 'A backup is overdue after this long. Default: 26h.'),
      ...fields,
      sshConfig: optional(filePath(source), "An SSH configuration other than the user's own."),
    }),
    checkKeys((entries) => {
      const isRead = BACKUP_TOOLS.some((each) => each !== 'job' && each === entries['tool'])
      return ['host', 'stanza'].flatMap((key) =>
        isRead && !(key in entries) ? [[key, t`This setting is required for the selected backup tool.`] as const] : [],
      )
    }),
  )

/** `id` is the cluster's name, which all servers share. */
const entry = v.object({ id: v.string(), clusterId, tool, maxAgeMs: v.number(), ...fields, sshConfig: fields.config })
export type StoredSource = v.InferOutput<typeof entry>

export const backupSourceResource = defineResource<v.InferOutput<ReturnType<typeof schema>>, StoredSource>({
  kind: 'backup-source',
  plural: 'backup-sources',
  description: DESCRIPTION,
  schema,
  section: listSection('backupSources', DESCRIPTION, (source) =>
    v.pipe(
      v.array(schema(source)),
      v.maxLength(SOURCES_MAX),
      v.checkItems(
        (each, at, all) => all.findIndex(({ cluster }) => cluster === each.cluster) === at,
        saying(t`This cluster already has a backup source.`),
      ),
    ),
  ),
  columns: ['tool', 'host', 'stanza', 'maxAge'],
  stored: { file: 'backup-sources', entry },
  key: (each) => each.clusterId,
  name: ({ id }) => id,
  countMax: SOURCES_MAX,
  sharing: 'all-servers',
  onDetach: 'remove',
  access: { read: 'read', write: 'admin', scope: 'cluster' },
  canDisable: false,
  entryOf: ({ cluster, maxAge = MAX_AGE_MS, ...others }, clusters) => {
    const id = clusters.idOf(cluster)
    return id === null ? null : { id: cluster, clusterId: id, maxAgeMs: maxAge, ...others }
  },
  specOf: ({ id: _id, clusterId: id, maxAgeMs, ...others }, clusters) => ({
    cluster: clusters.nameOf(id),
    ...others,
    maxAge: maxAgeMs % HOUR_MS === 0 ? `${maxAgeMs / HOUR_MS}h` : `${maxAgeMs / 1_000}s`,
  }),
})
