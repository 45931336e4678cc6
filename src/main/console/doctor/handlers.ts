import type { doctorContract, DoctorReport } from '#contract/doctor'
import { ok } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { Modules } from '../modules'

/** Concurrent calls share one check, because it reads the whole history. */
export function doctorHandlers(modules: Modules): Handlers<typeof doctorContract> {
  let running: Promise<DoctorReport> | null = null
  return {
    'doctor.check': async () =>
      ok(await (running ??= import('.').then(({ examine }) => examine(modules)).finally(() => (running = null)))),
  }
}
