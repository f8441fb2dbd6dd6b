#pragma once
// Macros with which a record lists its fields once. The fields are encoded under their own names,
// so renaming one changes the format; see docs/internals/formats.md.

#include <boost/core/nvp.hpp>
#include <boost/preprocessor/seq/for_each.hpp>
#include <boost/preprocessor/variadic/to_seq.hpp>

#define JANUS_FIELD(r, archive, name) archive& BOOST_NVP(name);

/// Defines `serialize` for the listed fields.
#define JANUS_FIELDS(...)                                                                  \
    template <class Archive> void serialize(Archive& archive, unsigned)                    \
    {                                                                                      \
        BOOST_PP_SEQ_FOR_EACH(JANUS_FIELD, archive, BOOST_PP_VARIADIC_TO_SEQ(__VA_ARGS__)) \
    }

/// Makes a record the frame of the given FrameKind, and defines `serialize` for the listed fields.
#define JANUS_FRAME(frame_kind, ...)                         \
    static constexpr FrameKind kind = FrameKind::frame_kind; \
    JANUS_FIELDS(__VA_ARGS__)
