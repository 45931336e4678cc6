import { sentinel } from '../../bed'
import { testLostSsh } from './lost-ssh'

testLostSsh(sentinel)
