/** The metrics of the console itself. Pure. */
import { faultCode, type SystemNotice } from '#contract/system'
import type { MetricFamily } from './exposition'

interface ConsoleState {
  readonly faults: readonly SystemNotice[]
  readonly isRecording: boolean
  /** Null without a configuration file. */
  readonly configuredAtMs: number | null
  /** Null without TLS. */
  readonly certificateEndsAtMs: number | null
}

export function consoleFamilies(state: ConsoleState): MetricFamily[] {
  const { faults, isRecording, configuredAtMs, certificateEndsAtMs } = state
  const gauge = (name: string, help: string, value: number | boolean | null): MetricFamily => ({
    name: `quorate_${name}`,
    help,
    lines: [[{}, value]],
  })
  return [
    gauge('console_faults', 'Number of open faults of the console itself.', faults.length),
    {
      name: 'quorate_console_fault',
      help: '1 for each kind of fault that the console has.',
      lines: faults.map((each) => [{ code: faultCode(each), severity: each.severity }, 1]),
    },
    gauge('history_recording', '1 if history is being recorded, otherwise 0.', isRecording),
    gauge(
      'config_last_reload_successful',
      '1 if the configuration file was accepted when it was last read, otherwise 0.',
      configuredAtMs === null ? null : !faults.some(({ id }) => id === 'config-invalid'),
    ),
    gauge(
      'config_last_reload_success_timestamp_seconds',
      'When the configuration in force was loaded.',
      configuredAtMs && configuredAtMs / 1_000,
    ),
    gauge(
      'server_certificate_expiry_timestamp_seconds',
      "When the server's own certificate expires.",
      certificateEndsAtMs && certificateEndsAtMs / 1_000,
    ),
  ]
}
