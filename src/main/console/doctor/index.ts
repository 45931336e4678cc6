/** Checks the installation from what the modules already know, and by reading files. */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { DoctorReport, DoctorFinding } from '#contract/doctor'
import { faultCode, type SystemNotice } from '#contract/system'
import { receiverResource } from '../alerting/health/receivers/resource'
import { engineOf } from '../engines'
import type { Modules } from '../modules'
import { runsForCommand } from '../options'
import { HISTORY_FILE } from '../platform/data-directory'
import { certificateFault, describeCertificate, utcMinute } from '../platform/system/certificate'
import { checkClock, checkCluster, type PolledCluster } from './clusters'
import { checkConfig, checkDatabase, checkDisk } from './files'
import { finding } from './finding'
import { checkReceiver } from './receivers'

/** These faults have a check that says more. */
const CHECKED_FAULTS = /^(receiver-fails|server-certificate-expir)/
/** By the code of a fault: its check, and a remedy where its sentence has none. */
const FAULT_KINDS: readonly (readonly [RegExp, DoctorFinding['check'], string?])[] = [
  [/^config-/, 'configuration', 'advice.config-invalid'],
  [/disk|writable|audit|unsaved|functions-unavailable/, 'disk', 'advice.functions-unavailable'],
  [/^history-(set-aside|removed)/, 'database', 'doctor.restore'],
  [/^history-/, 'database'],
  [/set-aside|unreadable|record-invalid/, 'disk', 'doctor.restore'],
  [/clock/, 'clock', 'doctor.clock-ahead.remedy'],
  [/certificate/, 'certificate'],
  [/^secret-key/, 'secrets'],
  [/secret/, 'secrets', 'doctor.receiver-secret.remedy'],
  [/^ha-isolated/, 'console', 'doctor.ha'],
  [/^function-failed/, 'console', 'advice.function-failed'],
  [/^service-down/, 'console', 'advice.service-down'],
]

function findingOfFault(fault: SystemNotice): DoctorFinding {
  const { severity, sentence } = fault
  const [, check = 'console', key] = FAULT_KINDS.find(([pattern]) => pattern.test(faultCode(fault))) ?? []
  const remedy = key === undefined ? null : { key, parameters: sentence.parameters }
  return { check, subject: null, status: severity === 'critical' ? 'critical' : 'warning', sentence, remedy }
}

async function checkCertificate({ certificate: inUse, options }: Modules['platform']): Promise<DoctorFinding[]> {
  const file = options.config?.server?.tls?.certFile
  // The check of the configuration reports a file that cannot be used.
  const read = (name: string) =>
    readFile(name, 'utf8')
      .then((pem) => describeCertificate(name, pem))
      .catch(() => null)
  const certificate = inUse ?? (file === undefined ? null : await read(file))
  if (certificate === null) return []
  const fault = certificateFault(certificate, options.nowMs())
  const parameters = { file: certificate.file, date: utcMinute(certificate.endsAtMs) }
  return [
    fault === null
      ? finding('certificate', 'ok', 'doctor.certificate', parameters)
      : finding(
          'certificate',
          fault.severity === 'critical' ? 'critical' : 'warning',
          'doctor.certificate-ends',
          parameters,
        ),
  ]
}

async function checkReceivers(
  { platform: { options, resources }, alerting }: Modules,
  isLive: boolean,
): Promise<DoctorFinding[]> {
  const last = alerting.receivers.lastDeliveries()
  const targetOf = (id: string) => resources.of(receiverResource).get(id)?.target
  const found = await Promise.all(last.map((each) => checkReceiver(each, targetOf(each.id), { ...options, isLive })))
  if (last.some(({ id }) => targetOf(id)?.kind !== 'heartbeat')) return found
  // Without a configuration file, somebody may be at the window.
  return [...found, finding('receiver', options.config ? 'warning' : 'unknown', 'doctor.no-receiver')]
}

function checkSecrets({ clusters, engines, operations }: Modules): DoctorFinding[] {
  return [
    ...(engines.engines.hasUnsavedSecrets ? [finding('secrets', 'warning', 'doctor.secrets-in-memory')] : []),
    ...clusters.registry
      .list()
      .filter(({ id }) => operations.settings.settings(id).lacksSecret)
      .map(({ name }) => finding('secrets', 'warning', 'doctor.operator-secret', {}, name)),
  ]
}

function polledClusters({ clusters: { registry, live }, engines }: Modules, isLive: boolean): PolledCluster[] {
  return registry.list().flatMap(({ id, name, kind, paused, isManaged }) => {
    // Local members stop with their console.
    if (paused || (isManaged && !isLive)) return []
    const { moment, derivation } = live.view(id)
    const grantCodes = engineOf({ engine: kind })?.rules.flatMap((each) => (each.isMissingGrant ? each.code : [])) ?? []
    const observations = [...moment.observations, ...engines.engines.refusedHints(id)]
    return { name, observations, issues: derivation.issues, grantCodes }
  })
}

export async function examine(modules: Modules): Promise<DoctorReport> {
  const { options, directory, notices } = modules.platform
  const { config, nowMs, nativeBinding, programs } = options
  const [isLive, file] = [!runsForCommand(options.mode), directory.file(HISTORY_FILE)]
  await modules.engines.loaded()
  await modules.clusters.polled()
  const clusters = polledClusters(modules, isLive)
  const faults = notices.faults().filter((each) => !CHECKED_FAULTS.test(faultCode(each)))
  // Without a running console a copy is opened, and replaced if it is damaged.
  const damage = faults.find(
    ({ sentence }) => sentence.key === 'notice.file-unreadable' && sentence.parameters['file'] === file,
  )
  const checked = await Promise.all([
    checkDisk(directory.path, nowMs()),
    damage
      ? finding('database', 'critical', 'doctor.database-damaged', { file })
      : existsSync(file)
        ? checkDatabase(file, { file: directory.historyFile, nativeBinding }, programs)
        : [],
    config ? checkConfig(config.file) : [],
    checkCertificate(modules.platform),
    checkReceivers(modules, isLive),
  ])
  const { explicitKeyFault, whyUnwritable } = modules.platform.keyring
  const keyFault = explicitKeyFault ?? whyUnwritable
  const findings = [
    ...(keyFault ? [finding('secrets', 'critical', 'doctor.secret-key', { reason: keyFault })] : []),
    ...faults.filter((each) => each !== damage).map(findingOfFault),
    ...checked.flat(),
    ...(isLive ? checkSecrets(modules) : []),
    checkClock(clusters),
    ...clusters.flatMap((each) => checkCluster(each, isLive)),
  ]
  const isInDoubt = findings.some(
    ({ check, status }) => status !== 'ok' && ['secrets', 'configuration'].includes(check),
  )
  if (!isInDoubt && (isLive || config)) findings.push(finding('secrets', 'ok', 'doctor.secrets'))
  return { atMs: nowMs(), isLive, findings }
}
