import * as v from 'valibot'
import { CHECKS, FINDING_STATUSES } from '#contract/doctor'
import { publicDoctorReport } from '../../public-json/doctor'
import { route } from './route'

const finding = v.looseObject({
  check: v.picklist(CHECKS),
  subject: v.nullable(v.string()),
  status: v.picklist(FINDING_STATUSES),
  sentence: v.string(),
  remedy: v.nullable(v.string()),
})

export const DOCTOR_ROUTE = route({
  id: 'checkInstallation',
  method: 'GET',
  path: '/doctor',
  summary: 'The check of the installation, as `quorate doctor`',
  through: 'doctor.check',
  response: { atMs: v.number(), isLive: v.boolean(), problems: v.number(), findings: v.array(finding) },
  handle: async ({ call }) => publicDoctorReport(await call('doctor.check', {})),
})
