/** The console's own metrics, for Prometheus to scrape. */
import * as v from 'valibot'
import type { Failure } from '#core/base'
import { call } from './define'
import { directoryOf } from './loopback'

export const METRICS_PATH = '/metrics'
/** Listen addresses: loopback only, or all interfaces. */
export const METRICS_HOSTS = ['127.0.0.1', '0.0.0.0'] as const
export const METRICS_DEFAULT_PORT = 9_787

export interface MetricsAccess {
  /** Grants access to the metrics and nothing else. */
  readonly token: string
  readonly tokenFile: string
  /** The host:port of the configured listener; null if none is open. */
  readonly address: string | null
  /** Why the port is not open; null if nothing failed. */
  readonly failure: Failure | null
}

/**
 * Returns a scrape job for prometheus.yml. `page` is the address of a server that serves the metrics beside its page.
 */
export const scrapeConfiguration = (
  address: string,
  token: string,
  page = { protocol: 'http:', pathname: '/' },
): string => `scrape_configs:
  - job_name: quorate${page.protocol === 'https:' ? '\n    scheme: https' : ''}${directoryOf(page) && `\n    metrics_path: ${directoryOf(page)}${METRICS_PATH}`}
    authorization:
      credentials: '${token}'
    static_configs:
      - targets: ['${address}']
`

export const metricsContract = {
  /** Returns once the configured port is open, or has failed to open. */
  'metrics.access': call<MetricsAccess>('admin', { scope: 'console' })(v.object({}), []),
  /** Revokes the old token immediately. */
  'metrics.renewToken': call<MetricsAccess>('admin', { scope: 'console' })(v.object({}), []),
} as const
