/** Writes stop because somebody has changed a setting, while every member responds. */
import { statements, type Situations } from './situation'

const RELOAD = 'select pg_reload_conf()'

export const SETTING_SITUATIONS: Situations = {
  // The other setting must stay a coincidence.
  'postgres.unknown-standby': {
    causes: ['parameter-changed'],
    steps: ['revert-setting'],
    culprit: /synchronous_standby_names/,
    bystander: /work_mem/,
    healthyMs: 20_000,
    begin: statements(
      ["alter system set work_mem = '8MB'", "alter system set synchronous_standby_names = 'standby1'", RELOAD],
      ['alter system reset synchronous_standby_names', RELOAD],
    ),
  },
}
