export { CommandVerifier, unwrapCommand, commandSigner, unsignedCommand, type SignCommand } from './commands'
export { readPrivateKey, readPublicKey } from './key-file'
export { systemRandom } from './random'
export { openSigner, PUBLIC_KEY_BYTES, SEED_BYTES } from './signer'
