# preempt_delay: the preferred node returns and takes it two seconds later; if the holder dies before, at once.
nodes 200 150 100
preempt_delay 2s
at 0s start B C
at 3s start A
at 4500ms holders
at 6s holders
at 6s say and once more with the holder dying meanwhile
at 6s kill A
at 9s start A
at 9500ms kill B
at 10s holders
----
[  200.000] B vip0 standby -> claiming: the VIP had no holder
[  350.100] B vip0 claiming -> holding: the VIP had no holder
[  350.100] B vip0 holder - -> B: the VIP had no holder
[  350.349] C vip0 holder - -> B: heartbeat received
[ 3000.367] A vip0 holder - -> B: heartbeat received
= vip0: B
[ 5000.379] A vip0 standby -> claiming (B): this node outranks the holder
[ 5006.079] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 5006.139] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 5006.420] A vip0 claiming -> holding (B): this node outranks the holder
[ 5006.420] A vip0 holder B -> A: the holder handed the VIP over
[ 5006.556] C vip0 holder B -> A: the holder handed the VIP over
[ 5006.606] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
# and once more with the holder dying meanwhile
[ 6076.591] B vip0 standby -> claiming (A): the holder stopped responding
[ 6076.691] B vip0 claiming -> holding (A): the holder stopped responding
[ 6076.691] B vip0 holder A -> B: the holder stopped responding
[ 6076.955] C vip0 holder A -> B: the holder stopped responding
[ 9000.431] A vip0 holder - -> B: heartbeat received
[ 9646.804] A vip0 standby -> claiming (B): the holder stopped responding
[ 9646.904] A vip0 claiming -> holding (B): the holder stopped responding
[ 9646.904] A vip0 holder B -> A: the holder stopped responding
[ 9647.160] C vip0 holder B -> A: the holder stopped responding
= vip0: A
