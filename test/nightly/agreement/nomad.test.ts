import { CONNECTION_LIMIT, hashiCorpAgreement } from './hashicorp'

hashiCorpAgreement('nomad', [CONNECTION_LIMIT])
