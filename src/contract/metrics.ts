/** The console's own metrics, for Prometheus to scrape. */
import * as v from 'valibot'
import type { Failure } from '../core/base'
import { call } from './define'

export const METRICS_PATH = '/metrics'
/** This machine alone, or every network that it is in. */
export const METRICS_HOSTS = ['127.0.0.1', '0.0.0.0'] as const
export const METRICS_PORT_USUAL = 9_787

export interface MetricsAccess {
  /** It opens the metrics and nothing else. */
  readonly token: string
  readonly tokenFile: string
  /** Where the port of the settings is reached, as host:port; null if none is open. */
  readonly address: string | null
  /** Why that port is not open; null if nothing failed. */
  readonly failure: Failure | null
}

/** A job for the file prometheus.yml. */
export const scrapeConfiguration = (address: string, token: string): string => `scrape_configs:
  - job_name: quorate
    authorization:
      credentials: '${token}'
    static_configs:
      - targets: ['${address}']
`

export const metricsContract = {
  /** Answers once the port of the present settings is open, or has failed. */
  'metrics.access': call<MetricsAccess>()(v.object({}), []),
  /** The old token opens nothing from now on. */
  'metrics.renewToken': call<MetricsAccess>()(v.object({}), []),
} as const
