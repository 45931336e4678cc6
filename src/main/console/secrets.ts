/** The passwords of all modules: which cannot be saved or read, and resuming once they can. */
import { messageWithHint } from '#contract/failure'
import { LOCKED, type MissingSecrets, type secretsContract } from '#contract/secrets'
import { english, fail, ok, textOf, type Result } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { canaryCollection } from './engines/canary'
import { entryResource } from './engines/entry-points/resource'
import { prometheusCollection } from './engines/prometheus'
import type { Modules } from './modules'
import { operationSettingsCollection, type StoredSettings } from './operations/settings'
import { runsForCommand } from './options'
import { runInBackground } from './platform/background'
import type { Collection } from './platform/resources'
import { nameOf } from './platform/resources/define'
import { secretsIn } from './platform/resources/spec'
import { resealed, withResealed } from './platform/stored-secret/held'
import { every } from './platform/time/beat'
import { RESOURCES } from './resources'

const KEY_CHECK_INTERVAL_MS = 5_000

/** An entry that is changed meanwhile keeps that change. */
async function rewrite<Entry extends object>(
  collection: Collection<Entry>,
  change: (entry: Entry) => Promise<Entry>,
): Promise<Result<unknown>> {
  const changed = new Map<Entry, Entry>()
  for (const entry of collection.all()) changed.set(entry, await change(entry))
  return collection.update((all) => all.map((entry) => changed.get(entry) ?? entry))
}

/** Saves the passwords that are only in memory, and resumes all that was waiting for its own. */
async function useOpenedStore(modules: Modules): Promise<Result<null, 'internal'>> {
  const { platform, clusters, hosts, engines, alerting, sites } = modules
  const [{ secrets }, { resources }] = [platform.options, platform]
  const reseal = async (login: StoredSettings['operator']) =>
    login && { ...login, password: await resealed(secrets, login.password) }
  await engines.loaded()
  const results = await Promise.all([
    ...clusters.registry.list().flatMap(({ id }) => engines.engines.attachment(id)?.syncSecrets() ?? []),
    rewrite(resources.of(operationSettingsCollection), async (entry) => ({
      ...entry,
      operator: await reseal(entry.operator),
      replication: await reseal(entry.replication),
    })),
    rewrite(resources.of(canaryCollection), (entry) => withResealed(secrets, entry)),
    rewrite(resources.of(entryResource), (entry) => withResealed(secrets, entry)),
    rewrite(resources.of(prometheusCollection), (entry) => withResealed(secrets, entry)),
  ])
  await hosts.prompts.retrySaved()
  hosts.onWake()
  sites.sites.retry()
  alerting.receivers.retry()
  await reportKeyFault(modules)
  const failed = results.find((each) => !each.ok)
  return failed ? fail('internal', textOf(failed.error, 'message'), textOf(failed.error, 'hint')) : ok(null)
}

/** While the store is locked, no secret counts as missing. */
async function findMissing({ platform, engines }: Modules): Promise<MissingSecrets[]> {
  const { resources, options, keyring } = platform
  if (keyring.passphrase === 'locked') return []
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

/** A key that no secret needs any more is no fault. */
async function reportKeyFault(modules: Modules): Promise<void> {
  const { keyring, notices } = modules.platform
  const reason = keyring.keyFault
  if (reason !== null && (await findMissing(modules)).length > 0)
    notices.raise('secret-key', 'critical', 'notice.secret-key', { reason }, false)
  else notices.withdraw('secret-key')
}

async function openSecretStore(modules: Modules): Promise<void> {
  const { keyring, options } = modules.platform
  const { log } = options
  await keyring.prepare()
  const [unusable, { file }] = [keyring.explicitKeyFault ?? keyring.whyUnwritable, keyring]
  if (keyring.passphrase === 'locked') log.warn(english(messageWithHint(LOCKED.error)))
  if (unusable !== null)
    log.warn(`The secret key is unusable. ${english(unusable)} QUORATE_SECRET_KEY_FILE can name another.`)
  if (file !== undefined && keyring.isInside(file))
    log.warn(`The secret key ${file} is inside the data directory. Set XDG_DATA_HOME to a folder outside it.`)
  await reportKeyFault(modules)
}

/** Creates the key or reports what is wrong with it, and waits for a key file that may come back. */
export function watchSecretStore(modules: Modules): void {
  const { keyring, options } = modules.platform
  if (runsForCommand(options.mode)) return
  const run = (work: () => Promise<void>) => void runInBackground(options.log, 'the secret store', work)
  run(() => openSecretStore(modules))
  if (options.keyFiles === undefined) return
  const stop = every(KEY_CHECK_INTERVAL_MS, () => {
    if (modules.lifecycle.isStopping()) stop()
    else if (keyring.keyFault !== null || options.keyFiles?.explicit !== undefined)
      run(async () => void (await ((await keyring.reload()) ? useOpenedStore(modules) : reportKeyFault(modules))))
  })
}

export function secretsHandlers(modules: Modules): Handlers<typeof secretsContract> {
  const open = async (method: 'setPassphrase' | 'unlock', passphrase: string) => {
    const opened = await modules.platform.keyring[method](passphrase)
    return opened.ok ? useOpenedStore(modules) : opened
  }
  return {
    'secrets.missing': async () => ok(await findMissing(modules)),
    'secrets.setPassphrase': ({ passphrase }) => open('setPassphrase', passphrase),
    'secrets.unlock': ({ passphrase }) => open('unlock', passphrase),
  }
}
