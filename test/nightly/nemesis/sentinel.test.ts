import { nemesis, SUBJECTS } from '../../bed/nemesis'

nemesis('sentinel', SUBJECTS.sentinel)
