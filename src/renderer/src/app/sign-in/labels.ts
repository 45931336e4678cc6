import { t } from '#core/base'

export const SIGN_IN_PROBLEM_LABELS = {
  empty: t`Paste your token.`,
  unauthorized: t`This token is unknown, revoked or expired.`,
  'rate-limited': t`Sign-in failed, and there have been too many failed attempts from your address. Check your credentials, and try again in a minute.`,
  ended: t`Your session has expired, or its token was revoked. Sign in again to continue.`,
  unreachable: t`The server is unreachable. Try again.`,
  'wrong-address': t`The server does not accept sign-ins at this address. Open its configured URL.`,
  'no-cookie': t`The browser did not keep the session. Allow cookies for this site.`,
  'no-group': t`Your account is not in any group that has access to Quorate. Ask an administrator.`,
  'attempt-expired': t`The sign-in took too long, or began in another tab. Try again.`,
  'provider-unreachable': t`The identity provider is unavailable. Try again later, or use a token.`,
  'provider-refused': t`The identity provider refused the sign-in, or it was cancelled.`,
  'provider-failed': t`The sign-in at the identity provider could not be completed. The server’s log has the reason.`,
}
