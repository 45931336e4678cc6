/** The kind `entry`: an address through which applications reach a cluster. */
import * as v from 'valibot'
import { endpointSchema } from '#contract/engines'
import { clusterId } from '#contract/fields'
import { saying } from '#contract/issues'
import { marked } from '#contract/marks'
import { t } from '#core/base'
import { ENTRY_TARGETS } from '#core/observation'
import { clusterReference, filePath, optional, required, secretIn, secretKeys } from '#main/config/fields'
import type { Secret, Source } from '#main/config/fields'
import { defineResource, KeptSecret, listSection } from '../../platform/resources'
import { isUnsaved } from '../../platform/stored-secret'
import { hasSecret, readSecret, sealedFields, storedSecretOf } from '../../platform/stored-secret/held'
import { versionOf, withDeclared } from '../../platform/stored-secret/held'

const ENTRIES_MAX = 2_000
const DESCRIPTION = 'The addresses through which applications reach clusters.'

const line = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(300), v.regex(/^\P{C}*$/u))
const word = marked(line, 'audited')
const hostAndPort = v.pipe(
  line,
  v.check((text) => v.is(endpointSchema, text), saying(t`Specify a host and a port, such as db.internal:5432.`)),
)
const target = marked(v.picklist(ENTRY_TARGETS), 'audited')
const fields = {
  address: required(marked(hostAndPort, 'audited', 'address'), 'HOST:PORT, as applications use it.'),
  database: optional(word, "The database to log in to. Default: the cluster's."),
  user: optional(word, 'The user of the probe. Default: the monitoring login.'),
  via: optional(marked(line, 'audited', 'address'), 'The SSH host to probe from. Default: the way to the members.'),
}

const schema = (source: Source) =>
  v.pipe(
    v.strictObject({
      cluster: required(clusterReference(source), 'The cluster that it leads to.'),
      name: optional(word, 'Default: its address.'),
      to: optional(target, 'Which member it should reach. Default: primary.'),
      ...fields,
      sshConfig: optional(marked(filePath(source), 'address'), "An SSH configuration other than the user's own."),
      ...secretKeys(source, 'password', 'the password of `user`'),
    }),
    v.forward(
      v.check(
        (spec) => 'user' in spec || secretIn(spec, 'password') === undefined,
        saying(t`A password needs a user. If the server has no users, specify default.`),
      ),
      ['user'],
    ),
  )
export type EntrySpec = v.InferOutput<ReturnType<typeof schema>>

const entry = v.object({
  clusterId,
  name: line,
  to: target,
  ...fields,
  sshConfig: v.exactOptional(v.string()),
  ...sealedFields,
})
/** A declared one also has the reference to its password, which is never stored. */
export type StoredEntry = v.InferOutput<typeof entry> & { readonly reference?: Omit<Secret, 'value'> }

/** Returns the entry without its password. */
export function settingsOf(spec: EntrySpec, id: string): Omit<StoredEntry, keyof typeof sealedFields> {
  const { address, name = address, to = 'primary', database, user, via, sshConfig } = spec
  const given = { ...(database && { database }), ...(user && { user }), ...(via && { via }) }
  return { clusterId: id, name, address, to, ...given, ...(sshConfig && { sshConfig }) }
}

function passwordKeyOf(stored: StoredEntry) {
  const { file, variable } = stored.reference ?? {}
  if (file !== undefined || variable !== undefined) return { passwordFile: file, passwordEnv: variable }
  const read: KeptSecret['read'] = (store) => readSecret(store, stored)
  const exported = stored.file === undefined ? undefined : () => ({ passwordFile: stored.file })
  const password = new KeptSecret(versionOf(stored), read, exported, isUnsaved(storedSecretOf(stored)))
  return hasSecret(stored) && { password }
}

export const entryResource = defineResource<EntrySpec, StoredEntry>({
  kind: 'entry',
  plural: 'entries',
  description: DESCRIPTION,
  schema,
  section: listSection('entries', DESCRIPTION, (source) =>
    v.pipe(
      v.array(schema(source)),
      v.maxLength(ENTRIES_MAX),
      v.checkItems(
        (each, at, all) => all.findIndex(({ address, name = address }) => name === (each.name ?? each.address)) === at,
        saying(t`Another entry point has the same name, or without one the same address.`),
      ),
    ),
  ),
  columns: ['cluster', 'address', 'to'],
  stored: { file: 'entries', entry },
  key: ({ name }) => name,
  countMax: ENTRIES_MAX,
  sharing: 'this-server',
  onDetach: 'remove',
  access: { read: 'read', write: 'admin', scope: 'cluster' },
  canDisable: false,
  entryOf(spec, clusters) {
    const [id, { value = '', ...reference } = {}] = [clusters.idOf(spec.cluster), secretIn(spec, 'password')]
    return id === null ? null : withDeclared({ ...settingsOf(spec, id), reference }, value)
  },
  specOf(stored, clusters) {
    const { name, address, to, database, user, via, sshConfig } = stored
    const cluster = clusters.nameOf(stored.clusterId)
    return { cluster, name, address, to, database, user, via, sshConfig, ...passwordKeyOf(stored) }
  },
})
