# Mode quorum with a lease of kernel_lease + 1 s: engine and keeper of the holder are frozen together, and
# the kernel has forgotten the address before anybody else has the votes.
nodes 200 150 100
mode quorum
lease 3s
at 0s start A B C
at 12s mark
at 12s freeze A 8s
at 19s holders
at 19s dual
at 19s gap
at 25s holders
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.598] C vip0 standby -> claiming: the VIP had no holder
[    0.624] C vip0 claiming -> standby: another node is elected
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.906] A vip0 claiming -> holding: the VIP had no holder
[10000.906] A vip0 holder - -> A: the VIP had no holder
[10000.966] B vip0 holder - -> A: heartbeat received
[10001.214] C vip0 holder - -> A: heartbeat received
[12071.106] B vip0 standby -> standby (A): the former holder's kernel may have the address
[12071.241] C vip0 standby -> standby (A): the former holder's kernel may have the address
[13881.770] B vip0 standby -> claiming (A): the holder stopped responding
[14902.786] B vip0 claiming -> holding (A): the holder stopped responding
[14902.786] B vip0 holder A -> B: the holder stopped responding
[14902.883] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
= no holder for 2902.786 ms at most
[20000.000] A vip0 holding -> releasing: this node stalled and missed its own deadline
[20000.000] A vip0 holder A -> B: this node stalled and missed its own deadline
[20000.060] A vip0 releasing -> standby: this node stalled and missed its own deadline
[20000.488] A vip0 standby -> claiming (B): this node outranks the holder
[20006.338] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[20006.398] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[20006.719] A vip0 claiming -> holding (B): this node outranks the holder
[20006.719] A vip0 holder B -> A: the holder handed the VIP over
[20006.809] B vip0 holder B -> A: a higher-ranked node claims the VIP
[20006.943] C vip0 holder B -> A: the holder handed the VIP over
= vip0: A
