/** Checks receivers by their last deliveries and by what they need on this machine. Nothing is sent. */
import { access, constants } from 'node:fs/promises'
import path from 'node:path'
import type { DoctorFinding } from '#contract/doctor'
import type { SecretStore } from '#contract/ports'
import { textOf } from '#core/base'
import type { StoredTarget } from '../alerting/health/receivers/deliver'
import { resolveEndpoint } from '../alerting/health/receivers/endpoint'
import type { LastDelivery } from '../alerting/health/receivers/last-deliveries'
import { utcMinute } from '../platform/system/certificate'
import { finding } from './finding'

function isExecutable(program: string): Promise<boolean> {
  const folders = path.basename(program) === program ? (process.env['PATH'] ?? '').split(path.delimiter) : ['']
  const names = process.platform === 'win32' ? [program, `${program}.exe`, `${program}.com`] : [program]
  const files = folders.flatMap((folder) => names.map((name) => path.resolve(folder, name)))
  return Promise.any(files.map((file) => access(file, constants.X_OK))).then(
    () => true,
    () => false,
  )
}

/** `target` is undefined for a declared receiver, if the configuration file was not given. */
export async function checkReceiver(
  { id, name, deliveredAtMs, failure, isDown }: LastDelivery,
  target: StoredTarget | undefined,
  { secrets, isLive }: { readonly secrets: SecretStore; readonly isLive: boolean },
): Promise<DoctorFinding> {
  if (target?.kind === 'command') {
    const [program = ''] = target.command
    if (!(await isExecutable(program))) return finding('receiver', 'critical', 'doctor.no-program', { program }, name)
  } else if (target) {
    const resolved = await resolveEndpoint(target, secrets)
    // A command cannot open the window's secret store.
    if (!resolved.ok && (isLive || resolved.error.code === 'invalid-input'))
      return finding(
        'secrets',
        'critical',
        'doctor.receiver-secret',
        { reason: textOf(resolved.error, 'message') },
        name,
      )
  }
  if (failure !== null) {
    const parameters = {
      id,
      date: utcMinute(failure.atMs),
      reason: textOf(failure, 'reason'),
      hint: textOf(failure, 'hint'),
    }
    return finding('receiver', isDown ? 'critical' : 'warning', 'doctor.not-delivered', parameters, name)
  }
  return deliveredAtMs === null
    ? finding('receiver', 'unknown', 'doctor.never-delivered', { id }, name)
    : finding('receiver', 'ok', 'doctor.delivered', { date: utcMinute(deliveredAtMs) }, name)
}
