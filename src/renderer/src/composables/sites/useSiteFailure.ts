import { textOf, t, type Failure } from '#core/base'
import { findLabel, locale, translate } from '../../ui/i18n'
import type { FailureMessage } from '../failure/messages'
import { useFailureFormatter } from '../failure/useFailureFormatter'

const SITE_FAILURE_LABELS = {
  unreachable: t`The server cannot be reached. Check the address, and make sure that “quorate serve” is running there.`,
  unauthorized: t`The server does not accept the token. It may have expired or been revoked.`,
  'rate-limited': t`The server rejected the token after too many failed sign-ins.`,
  'token-missing': t`The token is not stored, or cannot be read. Enter it again.`,
  'upgrade-server': t`The server is too old for this app. Upgrade the server.`,
  'upgrade-client': t`The server is too new for this app. Upgrade this app.`,
  'insecure-url': t`The token would be sent unencrypted. Use https, or connect over SSH.`,
  'untrusted-certificate': t`The server’s certificate is not trusted. Provide its CA certificate.`,
  'not-a-server': t`The address did not respond as a Quorate server. Check the URL and its sub-path.`,
  'bad-response': t`The server sent a malformed response. Run the same version on both sides.`,
  'name-taken': t`A site with this name already exists.`,
  'invalid-input': t`The URL or the certificate is invalid.`,
}

/** Like `useFailureFormatter`, for failures to connect to a site, whose codes mean something else for a cluster. */
export function useSiteFailure(): (failure: Failure) => FailureMessage {
  const describe = useFailureFormatter()
  return (failure) => {
    const text = findLabel(SITE_FAILURE_LABELS, failure.code)
    return locale.value === 'en' || text === undefined
      ? describe(failure)
      : { text, hint: '', detail: translate(textOf(failure, 'message')) }
  }
}
