export {
  decodeReply,
  decodeRequest,
  encodeReply,
  encodeRequest,
  type ClientReply,
  type ClientRequest,
} from './client-protocol'
export { FRAME_PREFIX_BYTES, framed, FrameReader, writeFramePrefix } from './frames'
export {
  decodeHello,
  decodeWelcome,
  encodeHello,
  encodeWelcome,
  PROTOCOL_VERSION,
  refusalText,
  SHARDED_PROTOCOL,
  type Hello,
  type Refusal,
} from './hello'
