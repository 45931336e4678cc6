import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('patroni', SUBJECTS.patroni)
