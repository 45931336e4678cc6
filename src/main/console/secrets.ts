/** The passwords of all modules on a system without a secret store: which are at risk or lost, and saving them. */
import type { MissingSecrets, secretsContract } from '#contract/secrets'
import { fail, ok, t, textOf, type Result } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { canaryCollection } from './engines/canary'
import { prometheusCollection } from './engines/prometheus'
import type { Modules } from './modules'
import { operationSettingsCollection, type StoredSettings } from './operations/settings'
import type { Collection } from './platform/resources'
import { nameOf } from './platform/resources/define'
import { secretsIn } from './platform/resources/spec'
import { isUnsaved } from './platform/stored-secret'
import { resealed, storedSecretOf, withResealed } from './platform/stored-secret/held'
import { RESOURCES } from './resources'

const NO_PASSPHRASE = fail(
  'invalid-input',
  t`Only the desktop app protects passwords with a passphrase.`,
  t`On a server, set QUORATE_SECRET_KEY_FILE.`,
)

const collectionsOf = ({ platform: { resources } }: Modules) => ({
  logins: resources.of(operationSettingsCollection),
  canaries: resources.of(canaryCollection),
  sources: resources.of(prometheusCollection),
})

/** Raises the notice as soon as any password of a cluster would not survive a restart. */
export function watchUnsavedSecrets(modules: Modules): void {
  const { platform, engines } = modules
  const { logins, canaries, sources } = collectionsOf(modules)
  const secrets = () => [
    ...logins.all().flatMap(({ operator, replication }) => [operator?.password, replication?.password]),
    ...[...canaries.all(), ...sources.all()].map(storedSecretOf),
  ]
  platform.hooks.hasUnsavedSecrets.register(() => engines.engines.hasUnsavedSecrets || secrets().some(isUnsaved))
  // Other settings change in these collections too, and must not bring back a dismissed notice.
  let unsaved = 0
  for (const collection of [logins, canaries, sources])
    collection.watch(() => {
      const before = unsaved
      unsaved = secrets().filter(isUnsaved).length
      if (unsaved > before) platform.warnOfUnsavedSecrets()
    })
}

/** An entry that is changed meanwhile keeps that change. */
async function rewrite<Entry extends object>(
  collection: Collection<Entry>,
  change: (entry: Entry) => Promise<Entry>,
): Promise<Result<unknown>> {
  const changed = new Map<Entry, Entry>()
  for (const entry of collection.all()) changed.set(entry, await change(entry))
  return collection.update((all) => all.map((entry) => changed.get(entry) ?? entry))
}

/** Saves the passwords that are only in memory, and resumes the clusters that were waiting for theirs. */
async function useUnlockedStore(modules: Modules): Promise<Result<null, 'internal'>> {
  const { platform, clusters, engines } = modules
  const { secrets } = platform.options
  const { logins, canaries, sources } = collectionsOf(modules)
  const reseal = async (login: StoredSettings['operator']) =>
    login && { ...login, password: await resealed(secrets, login.password) }
  await engines.loaded()
  const results = await Promise.all([
    ...clusters.registry.list().flatMap(({ id }) => engines.engines.attachment(id)?.syncSecrets() ?? []),
    rewrite(logins, async (entry) => ({
      ...entry,
      operator: await reseal(entry.operator),
      replication: await reseal(entry.replication),
    })),
    rewrite(canaries, (entry) => withResealed(secrets, entry)),
    rewrite(sources, (entry) => withResealed(secrets, entry)),
  ])
  await platform.checkSecretStore()
  const failed = results.find((each) => !each.ok)
  return failed ? fail('internal', textOf(failed.error, 'message'), textOf(failed.error, 'hint')) : ok(null)
}

async function findMissing({ platform: { resources, options }, engines }: Modules): Promise<MissingSecrets[]> {
  await engines.loaded()
  const missing: MissingSecrets[] = []
  for (const resource of RESOURCES) {
    const controller = resources.controllerOf(resource)
    for (const entry of controller.all().filter((each) => !controller.isDeclared(each))) {
      const keys: string[] = []
      // A cluster may have read the passwords of its connection again, from its containers.
      const isConnected = engines.engines.attachment(resource.key(entry))?.secretsHeld === 'kept'
      for (const [key, secret] of secretsIn(resource.specOf(entry, resources.clusters)))
        if ((!isConnected || key.includes('.')) && (await secret.read(options.secrets)) === null) keys.push(key)
      if (keys.length > 0)
        missing.push({ kind: resource.kind, id: resource.key(entry), name: nameOf(resource, entry), keys })
    }
  }
  return missing
}

export function secretsHandlers(modules: Modules): Handlers<typeof secretsContract> {
  const open = async (method: 'set' | 'unlock', passphrase: string) => {
    const opened = (await modules.platform.passphrase?.[method](passphrase)) ?? NO_PASSPHRASE
    return opened.ok ? useUnlockedStore(modules) : opened
  }
  return {
    'secrets.missing': async () => ok(await findMissing(modules)),
    'secrets.setPassphrase': ({ passphrase }) => open('set', passphrase),
    'secrets.unlock': ({ passphrase }) => open('unlock', passphrase),
  }
}
