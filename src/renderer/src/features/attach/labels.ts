import { t } from '#core/base'

export const ATTACH_STEP_LABELS = {
  ssh: t`Host`,
  dns: t`DNS`,
  tcp: t`Connection`,
  tls: t`TLS`,
  auth: t`Authentication`,
  status: t.context('attach')`Status`,
  members: t`Members`,
}

export const ATTACH_FILE_LABELS = {
  password: t`Password file`,
  token: t`Token file`,
  secondPassword: t`Second password file`,
  dbPassword: t`Database password file`,
}

export const SETUP_TICK_LABELS = {
  operations: t`Allow operations`,
  canary: t`Turn on the canary`,
  activity: t`Add the grants`,
  userstat: t`Turn on userstat`,
}

export const SETUP_LOGIN_LABELS = {
  containers: t`Use the containers’ passwords`,
  create: t`Create one`,
  existing: t`Use an existing one`,
}

export const attachErrorLabels = (text: string) => ({
  endpoints: t`At least one endpoint is required.`,
  endpoint: t`“${text}” is not host:port, with a port from 1 to 65535.`,
  scheme: t`This field accepts only host:port. Paste full URLs above.`,
  mapping: t`“${text}” is not announced=reachable, as in db2:5432=localhost:5433.`,
  context: t`Choose a context from the kubeconfig.`,
  many: t`Enter at most 64 endpoints.`,
  pair: t`Provide both the certificate and the key, or neither.`,
  pem: t`Enter PEM text or an absolute path, or choose the file.`,
  user: t`A password requires a user.`,
})

export const ATTACH_SECURITY_LABELS = {
  offered: t`TLS if offered`,
  plain: t`Plain`,
  full: t`TLS`,
  ca: t`TLS, host name not verified`,
  none: t`TLS, no verification`,
}

export const ATTACH_SECRET_LABELS = {
  system: t`Secrets are saved encrypted, in the secret store.`,
  'memory-only': t`This system has no secret store: secrets are held in memory and must be entered again after a restart.`,
}
