/** The option that names the port of the HTTP endpoints. */
export const HTTP_PORT = 'http-port'

export const CANARY_KEY = 'quorate/canary'
