import type { RoleCheck } from '../../../../../contract/routes'
import type { ConnectionConfig } from '../../engine'

/** The member answers 503 unless it holds the leader lock. */
export const roleCheck = ({ tls }: ConnectionConfig): RoleCheck => ({
  send: 'OPTIONS /leader HTTP/1.0\r\n\r\n',
  complete: ['\r\n\r\n'],
  deposed: ['HTTP/1.0 503', 'HTTP/1.1 503'],
  isAtEndpoint: true,
  hasTls: tls !== null,
  intervalMs: 200,
})
