// SPDX-License-Identifier: MIT
/*
 * A keepalived.conf of any bytes: import says that it cannot make anything of it, or writes a
 * configuration that the daemon takes.
 */
#include "import/command.h"

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "conf/conf.h"
#include "input.h"

struct output {
    char *text;
    size_t length;
    FILE *stream;
};

static void output_open(struct output *output)
{
    output->stream = open_memstream(&output->text, &output->length);
    MUST(output->stream != nullptr);
}

/* What the daemon would do with it. */
static void check_configuration(const struct output *output)
{
    static struct conf conf;
    struct conf_error error;
    char path[32];
    const int fd = memfd_create("conf", MFD_CLOEXEC);

    MUST(fd >= 0 && write(fd, output->text, output->length) == (ssize_t)output->length);
    (void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    if (conf_read_file(path, nullptr, &conf, &error) != 0) {
        (void)fprintf(stderr, "%s\n%s\n", error.text, output->text);
        MUST(false);
    }
    (void)close(fd);
}

/* One line for each thing that is said. */
static void check_notes(const struct output *output)
{
    for (size_t i = 0; i < output->length; i++)
        MUST((unsigned char)output->text[i] >= ' ' || output->text[i] == '\n');
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    const int fd = memfd_create("import", MFD_CLOEXEC);
    struct output out = {}, err = {};

    (void)unsetenv("VIPGOSSIP_NODE");
    MUST(fd >= 0 && write(fd, bytes, length) == (ssize_t)length && lseek(fd, 0, SEEK_SET) == 0);
    FILE *in = fdopen(fd, "r");
    MUST(in != nullptr);
    output_open(&out);
    output_open(&err);
    const enum import_result result =
        import_files(&(struct import_file){"-", in}, 1, out.stream, err.stream);
    (void)fclose(out.stream);
    (void)fclose(err.stream);
    (void)fclose(in);
    MUST((result == IMPORT_FAILED) == (out.length == 0));
    MUST(result == IMPORT_DONE || err.length > 0);
    if (result != IMPORT_FAILED)
        check_configuration(&out);
    check_notes(&err);
    free(out.text);
    free(err.text);
    return 0;
}
