export default {
  signIn: {
    title: 'Sign in to Quorate',
    singleSignOn: 'Use single sign-on',
    or: 'or',
    token: 'Token',
    tokenHint: 'Ask an administrator to create a token with “quorate token create”.',
    runTokenHint:
      'Create a token with “quorate token create”, or open the URL that “quorate serve” printed at its last start.',
    submit: 'Sign in',
    signOut: 'Sign out',
    signOutFailed: 'Could not sign out',
    problems: {
      empty: 'Paste your token.',
      unauthorized: 'This token is unknown, revoked or expired.',
      'rate-limited':
        'Sign-in failed, and there have been too many failed attempts from your address. Check your credentials, and try again in a minute.',
      ended: 'Your session has expired, or its token was revoked. Sign in again to continue.',
      unreachable: 'The server is unreachable. Try again.',
      'wrong-address': 'The server does not accept sign-ins at this address. Open its configured URL.',
      'no-cookie': 'The browser did not keep the session. Allow cookies for this site.',
      'no-group': 'Your account is not in any group that has access to Quorate. Ask an administrator.',
      'attempt-expired': 'The sign-in took too long, or began in another tab. Try again.',
      'provider-unreachable': 'The identity provider is unavailable. Try again later, or use a token.',
      'provider-refused': 'The identity provider refused the sign-in, or it was cancelled.',
      'provider-failed':
        'The sign-in at the identity provider could not be completed. The server’s log has the reason.',
    },
  },
  shell: {
    connection: {
      failures: {
        'server-gone': {
          title: 'The server is unreachable.',
          hint: 'The data shown may be stale. Quorate keeps trying to reconnect. If you use a reverse proxy, check that it forwards WebSocket connections.',
        },
      },
    },
  },
}
